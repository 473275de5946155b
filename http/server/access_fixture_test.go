package server_test

import (
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/rewrite"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/storage/schema"
)

const labHeader = "site,patient,crp\n"

// consortium is a server with an inferred table "labs" and a user for each role. Analysts and hospitals
// are granted all tables.
type consortium struct {
	*testServer
	t      *testing.T
	tokens map[string]string
	serial int
}

func newConsortium(t *testing.T, with setup) *consortium {
	t.Helper()
	with.tokens, with.admin = fileToken, &recordingAdmin{}
	with.cfg.Locations = gate.Locations{AnyAttachment: true, AnyInboxBucket: true}
	c := &consortium{testServer: start(t, with), t: t, tokens: map[string]string{"file": fileToken}}
	c.deliver("file", "H0", "first", "H0,somebody,1\n")
	c.administer(`PUT /v1/tables/labs {"no_subject":true}`)

	c.addUser("administrator", `"roles":["administrator"],"password":"canary password"`)
	for _, role := range []string{"analyst", "steward", "operator", "auditor"} {
		c.addUser(role, fmt.Sprintf(`"roles":[%q]`, role))
	}
	c.addUser("h1", `"roles":["hospital"],"attributes":{"source":["H1"]}`)
	c.addUser("h2", `"roles":["hospital"],"attributes":{"source":["H2"]}`)
	c.addUser("nobody", `"roles":[]`)
	c.addUser("partial", `"roles":[]`)
	c.addToken("metrics", `"user":"the-operator","scopes":["metrics"]`)

	c.administer(`POST /v1/grants {"grantee":"analyst","right":"select","table":"*"}`,
		`POST /v1/grants {"grantee":"hospital","right":"select","table":"*","own_sources":true}`,
		`POST /v1/grants {"grantee":"hospital","right":"load","table":"*"}`,
		`POST /v1/grants {"grantee":"partial","right":"select","table":"labs","columns":["site","crp"]}`,
		`POST /v1/policies {"name":"one","table":"labs","to":["partial"],`+
			`"conditions":[{"column":"site","values":["H1"]}]}`,
		`POST /v1/policies {"name":"every","table":"labs","to":["analyst"]}`,
		allowAnySize,
		"PUT /v1/tables/labs/expectations "+expectations)
	return c
}

const (
	allowAnySize   = `PUT /v1/tables/labs/checks {"rows_change":0}`
	holdOtherSizes = `PUT /v1/tables/labs/checks {"rows_change":0.5}`
)

const expectations = `{"sources":["H1","H2"],"periods":{"from":"2025-01","to":"2025-02"},"due_day":10}`

func (c *consortium) addUser(caller, fields string) {
	name := caller
	if strings.Contains(fields, `["`+caller+`"]`) {
		name = "the-" + caller // users and roles share their names
	}
	c.administer(fmt.Sprintf(`POST /v1/users {"name":%q,%s}`, name, fields))
	c.addToken(caller, fmt.Sprintf(`"user":%q`, name))
}

func (c *consortium) addToken(caller, fields string) (id string) {
	token := bodyAs[api.Credential](c.t, c.as("file").expect("POST /v1/tokens {"+fields+"}", 201, ""))
	c.tokens[caller] = token.Token
	return token.ID
}

func (c *consortium) as(caller string, header ...string) visitor {
	if token, ok := c.tokens[caller]; ok {
		header = append(header, "Authorization", "Bearer "+token)
	}
	return c.visit(c.t, header...)
}

// try sends "METHOD PATH [BODY]", with the headers that the upload routes need.
func (c *consortium) try(caller, request string) response {
	c.t.Helper()
	words := append(strings.SplitN(request, " ", 3), "")
	v := c.as(caller, tus, "1.0.0", "Upload-Length", "1", "X-HTTP-Method-Override", "HEAD")
	return c.send(c.t, words[0], words[1], words[2], v.header...)
}

func (c *consortium) administer(requests ...string) {
	c.t.Helper()
	for _, request := range requests {
		if a := c.try("file", request); a.status >= 300 {
			c.t.Fatalf("%s: %d %s", request, a.status, a.body)
		}
	}
}

func (c *consortium) freshName() string {
	c.serial++
	return fmt.Sprintf("fresh%04d", c.serial)
}

// locationID returns the ID of what a request created.
func (c *consortium) locationID(a response) string {
	c.t.Helper()
	if a.header.Get("Location") == "" {
		c.t.Fatalf("nothing was created: %d %s", a.status, a.body)
	}
	return filepath.Base(a.header.Get("Location"))
}

func (c *consortium) deliver(caller, source, period, rows string) (id string) {
	c.t.Helper()
	return c.locationID(c.try(caller,
		"PUT /v1/tables/labs/load?max_rejects=9&source="+source+"&period="+period+" "+labHeader+rows))
}

func (c *consortium) upload(caller, csv string) (id string) {
	v := c.as(caller, tus, "1.0.0", "Upload-Length", strconv.Itoa(len(csv)), "Content-Type", api.TusChunkMedia)
	return c.locationID(v.expect("POST /v1/uploads "+csv, 201, ""))
}

// loadAsJob returns the ID of a job that has ended.
func (c *consortium) loadAsJob(caller, params, csv string) (id string) {
	id = c.locationID(c.try(caller, "POST /v1/uploads/"+c.upload(caller, csv)+"/commit?table=labs&"+params))
	c.as(caller).expect("GET /v1/jobs/"+id+"/events", 200, "event: end")
	return id
}

// runQuery returns the ID of a background query that has ended.
func (c *consortium) runQuery(caller, sql string) (id string) {
	id = c.locationID(c.try(caller, "POST /v1/queries "+sql))
	c.await(caller, "GET /v1/queries/"+id, "ended_at")
	return id
}

func (c *consortium) await(caller, request, part string) {
	c.t.Helper()
	eventually(c.t, request+" with "+part, func() bool { return strings.Contains(c.try(caller, request).body, part) })
}

// watch creates an inbox with one file, and waits until that has the given state.
func (c *consortium) watch(source, csv, state string) (name string) {
	name, dir := c.freshName(), c.t.TempDir()
	dropFile(c.t, dir, source+"_"+name+".csv", csv)
	c.as("steward").expect(fmt.Sprintf(`PUT /v1/inboxes/%s {"location":%q,"pattern":"{source}_{period}.csv",`+
		`"table":"labs","settle":"0s","every":"1s"}`, name, "file://"+dir), 200, "")
	c.await("steward", "GET /v1/inboxes/"+name, `"`+state+`":1`)
	c.await("steward", "GET /v1/inboxes/"+name, "last_scan")
	return name
}

// erase deletes the only row of a delivery, as the given statement would.
func (c *consortium) erase(delivery, statement string) (change string) {
	id, _ := schema.ParseID(delivery)
	table, _ := c.parts.Catalog.Snapshot().Table("labs")

	ctx := access.WithPrincipal(c.t.Context(), access.Unrestricted("test"))
	done, err := c.parts.Loader.(*ingest.Loader).Rewriter().Change(ctx, &rewrite.Alteration{
		Table: table, Kind: "delete", Rows: 1, Statement: rewrite.Statement{Text: statement},
		Parts: []rewrite.AlteredPart{{Delivery: id, Gone: 1}},
	})
	if err != nil {
		c.t.Fatal(err)
	}
	return done.ID.String()
}

// create makes an object for a $placeholder of the matrix, and returns its name or ID.
func (c *consortium) create(kind string) string {
	name := c.freshName()
	row := "H1," + name + ",1\n"

	switch kind {
	case "labs":
		return "labs"
	case "table":
		path := "PUT /v1/tables/" + name
		c.administer(path+` {"columns":[{"name":"n","type":"BIGINT"}]}`, path+"/checks {}",
			path+"/expectations "+expectations)
	case "results", "mapped":
		path := "PUT /v1/tables/" + name
		c.administer(path+` {"columns":[{"name":"test","type":"VARCHAR"},{"name":"value","type":"BIGINT"}]}`,
			path+`/measure {"test":"test","value":"value"}`)
		if kind == "mapped" {
			c.administer(path+"/standard {}",
				`POST /v1/grants {"grantee":"hospital","right":"select","table":"`+name+`_mapping"}`)
		}
	case "endpoint":
		c.as("h1").expect("PUT /v1/endpoints/"+name+` {"sql":"SELECT COUNT(*) FROM labs"}`, 201, "")
	case "view":
		c.administer("POST /v1/sql CREATE VIEW " + name + " AS SELECT crp FROM labs")
	case "function":
		c.administer("POST /v1/sql CREATE FUNCTION " + name + "() RETURN 1")
	case "dashboard":
		c.as("h1").expect("PUT /v1/dashboards/"+name+` {"cards":[{"sql":"SELECT COUNT(*) FROM labs"}]}`, 201, "")
	case "edited", "deleted":
		c.as("h1").expect("PUT /v1/dashboards/"+name+` {"title":"first"}`, 201, "")
		etag := c.as("h1").expect("PUT /v1/dashboards/"+name+` {"title":"second"}`, 200, "").header.Get("ETag")
		if kind == "deleted" {
			c.as("h1").expect("DELETE /v1/dashboards/"+name, 204, "")
			id, _, _ := strings.Cut(strings.Trim(etag, `"`), "-")
			return id
		}
	case "people", "cohort", "study", "mistyped":
		c.administer("POST /v1/sql CREATE TABLE IF NOT EXISTS people (patient TEXT, test TEXT, value INT) "+
			"SUBJECT (patient) PROTECTED", `PUT /v1/tables/people/measure {"test":"test","value":"value"}`)
		switch kind {
		case "cohort":
			c.as("h1").expect("PUT /v1/cohorts/"+name+` {"criteria":[{"table":"people"}]}`, 201, "")
		case "study", "mistyped":
			hospital := map[string]string{"study": "H1", "mistyped": "HI"}[kind]
			c.administer("PUT /v1/sources/H1 {}", "PUT /v1/studies/"+name+`?owner=h1 {"purpose":"p","end":"2999-01-01",`+
				`"members":["h1"],"hospitals":["`+hospital+`"],"tables":[{"table":"people","columns":["test"]}]}`)
		default:
			return kind
		}
	case "hospital":
		c.administer("PUT /v1/sources/H1 {}")
		return "H1"
	case "mapping":
		c.administer("PUT /v1/tables/labs/mappings/H1 {}")
		return "H1"
	case "remembered":
		c.as("h1").expect("PUT /v1/tables/labs/load?source=H1&remember=1&columns=note:&period="+name+" note,"+
			labHeader+"x,"+row, 201, "")
		return "H1"
	case "delivery":
		return c.deliver("h1", "H1", name, row+row+"H1,too,many,fields\n"+row)
	case "held":
		c.administer(holdOtherSizes)
		defer c.administer(allowAnySize)
		year := strconv.Itoa(1950 + 2*c.serial)
		c.deliver("h1", "H1", year+"-01", row)
		return c.deliver("h1", "H1", year+"-02", row+row+row)
	case "change":
		return c.erase(c.deliver("h1", "H1", name, row), "DELETE FROM labs")
	case "erasure":
		return c.locationID(c.try("file", `POST /v1/erasures {"subjects":[{"identifier":"P1"}]}`))
	case "upload":
		return c.upload("h1", labHeader+row)
	case "job":
		return c.loadAsJob("h1", "source=H1&period="+name, labHeader+row)
	case "query":
		return c.runQuery("h1", "SELECT COUNT(*), SUM(crp) FROM labs")
	case "schedule":
		c.try("h1", "PUT /v1/schedules/"+name+` {"cron":"@yearly","sql":"SELECT 1"}`)
	case "run":
		c.try("h1", `PUT /v1/schedules/yearly {"cron":"@yearly","sql":"SELECT 1"}`)
		return bodyAs[struct{ ID string }](c.t, c.try("h1", "POST /v1/schedules/yearly/run")).ID
	case "inbox":
		return c.watch("H1", labHeader+row, "loaded")
	case "saved":
		return bodyAs[saved.Query](c.t, c.try("h1", `POST /v1/saved {"sql":"SELECT 1"}`)).ID
	case "token":
		return c.addToken(name, `"user":"h1"`)
	case "session":
		login := fmt.Sprintf(`POST /v1/auth/login {"token":%q,"bearer":true}`, c.tokens["h1"])
		return bodyAs[api.Credential](c.t, c.as("").expect(login, 201, "")).ID
	}
	return name
}
