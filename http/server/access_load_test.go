package server_test

import (
	"net/url"
	"strings"
	"testing"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

func TestSenderCannotNameNewColumns(t *testing.T) {
	c := newConsortium(t, setup{})
	h1, load := c.as("h1"), "PUT /v1/tables/labs/load?source=H1&period=p"
	const extra, wider = " site,patient,crp,extra\nH1,a,1,x\n", " " + labHeader + "H1,a,1.5\n"
	before := c.try("steward", "GET /v1/tables/labs").body

	for _, rest := range []string{extra, "&period_column=month " + labHeader + "H1,a,1\n"} {
		h1.expect(load+rest, 422, "without the MANAGE right")
	}
	c.as("steward").expect("GET /v1/tables/labs", 200, before)

	h1.expect(load+wider, 201, "widened")
	h1.expect(load+wider+"H1,b,<0.5\n", 201, `"accepted":2,"rejected":0`)
	h1.expect(load+extra, 422, "unknown-column")
	c.as("steward").expect(load+extra, 201, "is new")

	c.as("steward").expect("PUT /v1/tables/made/load?template=n:BIGINT n,s\n1,a\n", 201, "")
	h1.expect("PUT /v1/tables/made/load?source=H1 n,s,extra\n1,a,b\n", 422, "unknown-column")
}

func TestWideningIgnoresHiddenValues(t *testing.T) {
	c := newConsortium(t, setup{})
	const fine = "/load?max_rejects=9&source=H1 k,n\na,1\nb,0.0000000001\n"
	for table, digits := range map[string]int{"small": 20, "large": 35} {
		c.as("steward").expect("PUT /v1/tables/"+table+"/load?source=H2 k,n\na,"+strings.Repeat("7", digits)+".5\n", 201, "")
		c.as("h1").expect("PUT /v1/tables/"+table+fine, 201, `"accepted":1,"rejected":1`)
	}

	c.as("steward").expect("PUT /v1/tables/whole/load?source=H2 k,n\na,7\n", 201, "")
	c.as("h1").expect("PUT /v1/tables/whole/load?source=H1 k,n\na,0.5\n", 201, "DECIMAL(20,1)")
	c.as("h1").expect("PUT /v1/tables/whole"+fine, 201, "DECIMAL(29,10)")
}

// Only who sees all of a table may learn that it is empty, from a file that is free to choose other types.
func TestTypesDoNotRevealAnEmptyTable(t *testing.T) {
	c := newConsortium(t, setup{})
	steward := c.as("steward")
	steward.expect("PUT /v1/tables/filled/load?source=H2 k,n\na,7\n", 201, "")
	emptied := schema.Table{ // as it is once all its deliveries have been purged
		Name: "empty", Codec: schema.CodecZstd, Inferred: true,
		Columns: []schema.Column{{Name: "k", Type: schema.TypeVarchar}, {Name: "n", Type: schema.TypeInt64}},
	}
	if _, err := c.parts.Catalog.Propose(t.Context(), &catalog.PutTable{Table: emptied}); err != nil {
		t.Fatal(err)
	}

	const dates = "/load?dry_run=1&max_rejects=9&source=H1 k,n\na,2025-01-31\n"
	c.as("h1").expect("PUT /v1/tables/filled"+dates, 200, `"accepted":0,"rejected":1`)
	c.as("h1").expect("PUT /v1/tables/empty"+dates, 200, `"accepted":0,"rejected":1`)
	steward.expect("PUT /v1/tables/empty"+dates, 200, `"accepted":1,"rejected":0`)
}

func TestSenderCannotUseAnotherName(t *testing.T) {
	c := newConsortium(t, setup{})
	h1, load := c.as("h1"), "PUT /v1/tables/labs/load?source=H1&period=p"
	own := labHeader + "H1,a,1\n"

	form, media := formOf(t, part{name: "source", text: "H1"}, part{name: "f", file: "a.csv", text: own},
		part{name: "source", text: "H2"}, part{name: "f", file: "b.csv", text: own})
	c.as("h1", "Content-Type", media).expect("POST /v1/tables/labs/load "+form, 403, "1 of 2 files failed")
	h1.expect("PUT /v1/tables/labs/load?source=H2&amends="+c.create("delivery")+" "+own, 403, "H2")
	h1.expect(load+" site,patient,crp,_source\nH1,a,1,H2\n", 422, "")

	for _, declare := range [][]string{
		{`PUT /v1/tables/labs/mappings/* {"options":{"source_column":"site"}}`},
		{
			"DELETE /v1/tables/labs/mappings/*",
			`POST /v1/policies {"name":"own","table":"labs","to":["nobody"],` +
				`"conditions":[{"column":"site","attribute":"source"}]}`,
		},
	} {
		c.administer(declare...)
		for _, request := range []string{
			load + " " + own + strings.Repeat("H1,b,2\n", 200_000) + "H2,c,3\n",
			load + ` {"site":"H2","patient":"a","crp":1}` + "\n",
			"PUT /v1/tables/labs/load?source=H1&period=H2&source_column=patient&period_column=site crp\n1\n",
		} {
			h1.expect(request, 403, "foreign-source")
		}
		h1.expect(load+"&dry_run=1 "+own+",b,2\n", 200, `"accepted":2`)
	}
	c.as("analyst").expect("POST /v1/sql?format=csv SELECT COUNT(*) FROM labs WHERE 'H2' IN (site, _source)",
		200, "\n0")
}

func TestSenderNeitherReadsNorUndoesAStatement(t *testing.T) {
	c := newConsortium(t, setup{})
	id := c.erase(c.deliver("h1", "H1", "p", "H1,a,1\n"), "DELETE FROM labs WHERE patient IN ('a', 'canary')")
	path := "/v1/deliveries/" + bodyAs[api.Change](t, c.try("steward", "GET /v1/changes/"+id)).Deliveries[0].ID.String()

	c.as("steward").expect("GET "+path, 200, "patient IN (?, ?)")
	for _, request := range []string{
		"GET " + path, "PUT /v1/tables/labs/load?source=H1&period=p " + labHeader + "H1,a,1\n",
	} {
		if a := c.as("h1").expect(request, 200, `"deleted":1`); strings.Contains(a.body, "patient IN") {
			t.Errorf("%s: %s", request, a.body)
		}
	}
	c.as("h1").expect("POST "+path+"/revert", 403, "would undo a later DELETE")
	c.as("steward").expect("POST "+path+"/revert", 200, "")
}

func TestTemplateRevealsNoHiddenTable(t *testing.T) {
	c := newConsortium(t, setup{})
	c.addToken("narrow", `"user":"h1","tables":["labs"]`)
	table := c.create("table")
	for _, target := range []string{"labs/load?source=H1&template=" + table, table + "/load?source=H1"} {
		request := "PUT /v1/tables/" + target + " " + labHeader + "H1,a,1\n"
		c.compareWithMissing("narrow", request, table, c.try("narrow", request))
	}
}

func TestRightRevokedDuringLoad(t *testing.T) {
	c := newConsortium(t, setup{})
	user, _ := c.parts.Auth.Store().Policy().User("h1")
	_, err := c.parts.Loader.Load(access.WithPrincipal(t.Context(), user.Principal()), &ingest.Request{
		Table: "labs", Source: "H1", Body: strings.NewReader(labHeader + "H1,a,1\n"),
		Progress: func(p ingest.Progress) {
			if p.Phase == ingest.PhaseSeal {
				c.administer(`PATCH /v1/users/h1 {"attributes":{"source":["H7"]}}`)
			}
		},
	})
	if !errs.Is(err, errs.Denied) {
		t.Errorf("the load ended with %v", err)
	}
	c.as("steward").expect("GET /v1/tables/labs/deliveries?source=H1", 200, `"items":[]`)
}

func TestSenderSeesItsShare(t *testing.T) {
	c := newConsortium(t, setup{})
	id := c.deliver("h1", "H1", "2025-01", "H1,a,1\nH1,b,2\n")
	c.deliver("h2", "H2", "2025-01", "H2,c,1\n")
	c.administer("PUT /v1/tables/labs/mappings/H2 {}", "PUT /v1/tables/labs/mappings/* {}")

	for path, want := range map[string]string{
		"sql?q=SELECT+*+FROM+labs": `"withheld":true`,
		"coverage":                 id,
		"coverage?state=missing":   `"period":"2025-02"`,
		"tables/labs":              `"rows":2,"bytes":0,"segments":0,"deliveries":1,"partial":true`,
		"tables/labs/deliveries":   id,
		"tables/labs/expectations": `"sources":["H1"]`,
		"tables/labs/mappings":     `"source":"*"`,
	} {
		if a := c.as("h1").expect("GET /v1/"+path, 200, want); strings.Contains(a.body, "H2") {
			t.Errorf("%s: %s", path, a.body)
		}
	}
}

func TestStoredResponsesFollowRights(t *testing.T) {
	c := newConsortium(t, setup{})
	c.deliver("h1", "H1", "p", "H1,canary,1\n")
	c.addToken("narrow", `"user":"the-analyst","sources":["H2"]`)
	const sql = "SELECT patient FROM labs"
	results := "GET /v1/queries/" + c.runQuery("analyst", sql) + "/results"
	replay := func(caller string) bool {
		a := c.as(caller, "Idempotency-Key", "k").expect("POST /v1/sql "+sql, 200, "")
		return strings.Contains(a.body, "canary")
	}
	fileRows := func(caller string) string {
		return c.try(caller, "HEAD /v1/sql?format=parquet&q="+url.QueryEscape(sql)).header.Get(api.RowsTrailer)
	}

	c.as("narrow").expect(results, 404, "unknown-query")
	if !replay("analyst") || replay("narrow") || replay("h2") ||
		fileRows("analyst") != "2" || fileRows("narrow") != "0" {
		t.Error("a cached response reached a caller with other rights")
	}

	c.addUser("unrelated", `"roles":["analyst"]`)
	c.as("analyst").expect(results, 200, "canary")
	c.administer(`POST /v1/masks {"table":"labs","column":"patient","method":"null","to":["analyst"]}`)
	c.as("analyst").expect(results, 403, "rights-changed")
	if replay("analyst") {
		t.Error("a replay bypassed the mask")
	}

	cookie, _, _ := strings.Cut(c.try("h1", "POST /v1/sql SET @p = 'canary'").header.Get("Set-Cookie"), ";")
	c.as("h1", "Cookie", cookie).expect("POST /v1/sql SELECT @p", 200, "canary")
	a := c.send(t, "POST", "/v1/sql", "SELECT @p", c.as("h2", "Cookie", cookie).header...)
	if strings.Contains(a.body, "canary") {
		t.Errorf("a variable was inherited: %s", a.body)
	}

	owned := []string{"queries/" + c.create("query"), "jobs/" + c.create("job"), "uploads/" + c.create("upload")}
	c.administer("DELETE /v1/users/h1")
	c.addUser("h1", `"roles":["hospital"],"attributes":{"source":["H1"]}`)
	for _, path := range owned {
		c.as("h1").expect("GET /v1/"+path, 404, "unknown-")
	}
}

func TestMaskedStewardCannotReachTheFiles(t *testing.T) {
	c := newConsortium(t, setup{})
	c.addToken("narrow", `"user":"the-steward","scopes":["manage","load"]`)
	c.administer(`POST /v1/masks {"table":"labs","column":"crp","method":"hash","to":["steward","analyst"]}`)

	location := `{"location":"file://` + t.TempDir() + `/"`
	for _, caller := range []string{"steward", "narrow"} {
		c.as(caller).expect("POST /v1/tables/copy/attach "+location+"}", 403, "partly-visible")
		c.as(caller).expect("PUT /v1/inboxes/copy "+location+`,"table":"copy"}`, 403, "partly-visible")
		c.as(caller).expect("PUT /v1/tables/labs/mappings/* {}", 403, "partly-visible")
	}

	// The description agrees with DESCRIBE and COUNT(*).
	c.as("analyst").expect("GET /v1/tables/labs", 200, `"name":"crp","type":"VARCHAR"`)
	c.as("analyst").expect("GET /v1/tables/labs", 200, `"rows":1,`)
}

func TestEmptyListDoesNotMeanAll(t *testing.T) {
	admin := newConsortium(t, setup{}).as("file")
	for _, list := range []string{"scopes", "tables", "sources", "networks"} {
		admin.expect(`POST /v1/tokens {"user":"h1","`+list+`":[]}`, 422, "empty-list")
	}
	admin.expect(`POST /v1/policies {"name":"p","table":"labs","to":[]}`, 422, "empty-list")
}

func TestHandwrittenAccountRequests(t *testing.T) {
	admin := newConsortium(t, setup{}).as("file")
	admin.expect(`POST /v1/users {"name":"u","attributes":{"source":"H1","wards":[7,"08"],"none":null}}`,
		201, `"attributes":{"source":["H1"],"wards":["08","7"]}`)
	admin.expect(`PATCH /v1/users/u {"attributes":{"source":{}}}`, 400, "bad-json")
	admin.expect(`POST /v1/grants {"to":"u","privilege":"select"}`, 400, "the fields are grantee, role, right")
}

func TestRetypeRecoversNoRowsOfAnotherSource(t *testing.T) {
	c := newConsortium(t, setup{})
	c.administer(`PUT /v1/tables/labs {"policy":{"columns":"refuse","widen":"no"}}`,
		`PUT /v1/tables/labs/mappings/* {"options":{"source_column":"site"}}`)
	c.deliver("h1", "H1", "own", "H1,a,1\nH1,b,2\nH1,c,1.5\n")
	c.deliver("h1", "H1", "foreign", "H1,a,1\nH1,b,2\nH2,c,1.5\n")

	c.as("steward").expect("POST /v1/tables/labs/retype?column=crp&type=DECIMAL(9,1)", 200, "were not recovered")
	c.as("steward").expect("POST /v1/sql?format=csv SELECT COUNT(*), MAX(site) FROM labs", 200, "\n6,H1")
}

func TestSenderCannotAvoidAHold(t *testing.T) {
	c := newConsortium(t, setup{})
	c.administer(holdOtherSizes)
	load := func(caller, params string, rows, status int) response {
		t.Helper()
		csv := labHeader + strings.Repeat("H1,"+c.freshName()+",1\n", rows)
		return c.as(caller).expect("PUT /v1/tables/labs/load?source=H1"+params+" "+csv, status, "")
	}
	load("h1", "&period=2025-01", 4, 201)

	const appending = "&period=2025-02&mode=append"
	for _, params := range []string{appending, "", "&mode=append", "&period=soon"} {
		load("h1", params, 20, 202)
		load("h1", params, 1, 202)
		load("h1", params, 4, 201)
	}

	load("h1", appending, 1, 201)
	held := c.locationID(load("h1", appending, 4, 202)) // the parts add up
	correction := "PUT /v1/tables/labs/load?amends=" + held + " k\na\n"
	c.as("h1").expect(correction, 409, "is held, so it cannot be corrected yet")
	c.as("h2").expect(correction, 404, "unknown-delivery")
	c.as("steward").expect("POST /v1/deliveries/"+held+"/approve", 200, "")
	c.as("h1").expect("POST /v1/sql?format=csv SELECT COUNT(*) FROM labs WHERE _period = '2025-02'", 200, "\n9")

	load("steward", appending, 20, 201)
	load("file", "", 20, 201)
}

func TestInboxFollowsItsOwnersRights(t *testing.T) {
	for _, loss := range []string{"DELETE /v1/users/the-steward", `PATCH /v1/users/the-steward {"roles":["analyst"]}`} {
		c, dir := newConsortium(t, setup{}), t.TempDir()
		save := `PUT /v1/inboxes/in {"location":"file://` + dir + `","pattern":"{source}.csv","table":"labs",` +
			`"settle":"0s","every":"1s"}`
		c.as("steward").expect(save, 200, "")
		c.administer(loss)
		c.await("file", "GET /v1/inboxes/in", "is paused")

		dropFile(t, dir, "H1.csv", labHeader+"H1,a,1\n")
		c.as("administrator").expect(save, 403, "")
		c.as("administrator").expect(strings.Replace(save, "/in ", "/in?owner=the-administrator ", 1), 200, "")
		c.await("file", "GET /v1/inboxes/in", `"loaded":1`)
	}
}
