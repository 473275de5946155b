package server_test

import (
	"context"
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/node/mirror/lakeview"
	"github.com/assaydb/assay/storage/iceberg"
	"github.com/assaydb/assay/storage/schema"
)

func (stubNode) CheckIceberg(context.Context) error { return nil }

func (stubNode) MeasureIceberg(context.Context, *schema.Table) (lakeview.Cost, error) {
	return lakeview.Cost{Files: 3, Bytes: 4096}, nil
}

// LoadIceberg returns a table with two snapshots, of which the first had a column that is gone.
func (stubNode) LoadIceberg(_ context.Context, t *schema.Table) (*lakeview.Version, error) {
	m := iceberg.NewMetadata("uuid", "s3://lake/"+t.Name)
	for i, column := range []string{"dropped", "kept"} {
		m.AddSchema([]iceberg.Field{{ID: 1 + i, Name: column, Type: "long"}})
		m.AddSnapshot(iceberg.Snapshot{ID: int64(1 + i), SchemaID: i, Summary: map[string]string{}})
	}
	return &lakeview.Version{Location: m.Location + "/v1.metadata.json", Checksum: "sum", Metadata: m}, nil
}

const (
	icebergNamespaces = "/iceberg/v1/namespaces"
	icebergLabs       = icebergNamespaces + "/assay/tables/labs"
)

// wantOffered requires that listing, loading and HEAD agree on whether a caller gets labs.
func (c *consortium) wantOffered(caller string, want bool) {
	c.t.Helper()
	listed := strings.Contains(c.try(caller, "GET "+icebergNamespaces+"/assay/tables").body, `"name":"labs"`)
	load, head := c.try(caller, "GET "+icebergLabs), c.try(caller, "HEAD "+icebergLabs)
	got := fmt.Sprint(listed, load.status, head.status, strings.Contains(load.body, "NoSuchTableException"))
	if got != map[bool]string{true: "true 200 204 false", false: "false 404 404 true"}[want] {
		c.t.Errorf("%s: got %s, want offered=%t: %s", caller, got, want, load.body)
	}
}

func (c *consortium) runSQL(statements ...string) {
	c.t.Helper()
	for _, sql := range statements {
		c.administer("POST /v1/sql " + sql)
	}
}

func (c *consortium) publish(tables ...string) {
	c.t.Helper()
	for _, table := range tables {
		c.administer("PUT /v1/tables/" + table + `/publication {"published":true}`)
	}
}

func TestIcebergCatalogNeedsTheWholeTable(t *testing.T) {
	c := newConsortium(t, setup{})
	c.addUser("both", `"roles":["hospital","analyst"],"attributes":{"source":["H1"]}`)
	c.addToken("narrowed", `"user":"the-analyst","scopes":["load"]`)
	for caller, want := range map[string]bool{
		"analyst": true, "both": true, "h1": false, "partial": false, "operator": false, "narrowed": false,
	} {
		c.wantOffered(caller, want)
	}

	c.runSQL("CREATE MASK ON labs (patient) TO analyst USING NULL")
	c.wantOffered("analyst", false)
	c.wantOffered("both", false)

	c.runSQL("CREATE TABLE open (n INT)", "GRANT SELECT ON open TO nobody")
	c.publish("open")
	const open = "GET " + icebergNamespaces + "/assay/tables/open"
	tag := c.as("nobody").expect(open, 200, "s3://lake/open").header.Get("ETag")
	c.as("nobody", "If-None-Match", tag).expect(open, 304, "")

	c.runSQL("REVOKE HISTORY ON open FROM nobody")
	present := c.as("nobody", "If-None-Match", tag).expect(open, 200, `"kept"`).body
	if strings.Contains(present, "dropped") || strings.Contains(present, `"snapshot-id":1`) {
		t.Errorf("without HISTORY: %s", present)
	}
	c.runSQL("REVOKE SELECT ON open FROM nobody")
	c.as("nobody", "If-None-Match", tag).expect(open, 404, "NoSuchTableException")

	c.runSQL("GRANT SELECT ON open TO nobody", "ALTER USER nobody WITH MAX_SCAN_BYTES_PER_DAY 1000")
	c.as("nobody").expect(open, 403, "cannot count")
	c.as("").expect(open, 401, "NotAuthorizedException")
}

func TestIcebergCatalogFollowsPublication(t *testing.T) {
	c, _ := newAudited(t, false)
	const path = "/v1/tables/labs/publication"
	c.as("operator").expect("GET "+path, 200, `"published":true,"cost":{"location":"","files":3,"bytes":4096`)
	c.as("operator").expect("PUT "+path+" {}", 400, "published is required")
	for _, published := range []bool{false, false, true, true} {
		setting := fmt.Sprintf(`"published":%t}`, published)
		c.as("operator").expect("PUT "+path+" {"+setting, 200, setting)
		c.as("operator").expect("GET /v1/publications?cost=0", 200, setting)
		c.wantOffered("analyst", published)
	}
	c.as("h1").expect("GET /v1/publications", 200, `"items":[]`)

	c.try("h1", "GET "+icebergLabs)
	c.try("steward", "DELETE "+icebergLabs)
	for _, entry := range []string{
		"('the-operator', 'publication created', 'ok') AND rule_after LIKE '%false%'",
		"('the-analyst', 'load iceberg table', 'ok') AND sources = 'H0' AND column_names LIKE '%labs.patient%'",
		"('h1', 'load iceberg table', 'refused') AND table_reads IS NULL",
		"('the-steward', 'change iceberg catalog', 'refused')",
	} {
		c.awaitEntry("(user_name, action, outcome) = " + entry)
	}
}

func TestIcebergCatalogProtocol(t *testing.T) {
	c := newConsortium(t, setup{})
	c.runSQL("CREATE DATABASE study", "CREATE TABLE study.cohort (n INT)", "CREATE TABLE `a b` (n INT)",
		"CREATE TABLE `c+d` (n INT)", "CREATE VIEW seen AS SELECT 1 AS n")
	c.publish("study.cohort", "a%20b", "c+d")
	admin := c.as("administrator")

	admin.expect("GET /iceberg/v1/config?warehouse=any", 200, `"HEAD /v1/{prefix}/namespaces/{namespace}"`)
	admin.expect("GET "+icebergNamespaces, 200, `[["assay"],["study"]]`)
	admin.expect("GET "+icebergNamespaces+"?parent=study", 200, `"namespaces":[]`)
	admin.expect("HEAD "+icebergNamespaces+"/study", 204, "")
	admin.expect("GET "+icebergNamespaces+"/study/tables?pageSize=1", 200, `[{"namespace":["study"],"name":"cohort"}]`)
	for path, table := range map[string]string{
		"study/tables/cohort": "study.cohort", "assay/tables/LABS": "labs",
		"assay/tables/a%20b": "a b", "assay/tables/a+b": "a b", "assay/tables/c%2Bd": "c+d",
	} {
		admin.expect("GET "+icebergNamespaces+"/"+path+"?referenced-by=x", 200, `"s3://lake/`+table+`/v1.metadata.json"`)
	}
	if a := admin.expect("GET "+icebergLabs+"?snapshots=refs", 200, ""); strings.Contains(a.body, `"snapshot-id":1`) {
		t.Errorf("snapshots=refs: %s", a.body)
	}

	var pages []string
	for token := new(""); token != nil; {
		request := "GET " + icebergNamespaces + "/assay/tables?pageSize=2&pageToken=" + url.QueryEscape(*token)
		page := bodyAs[api.IcebergTables](t, admin.expect(request, 200, ""))
		pages, token = append(pages, fmt.Sprint(page.Identifiers)), page.NextPageToken
	}
	if got := strings.Join(pages, " "); got != "[{[assay] a b} {[assay] c+d}] [{[assay] labs}]" {
		t.Errorf("pages: %s", got)
	}

	c.as("analyst").expect("GET "+icebergNamespaces, 200, `[["assay"]]`)
	c.as("analyst").expect("GET "+icebergNamespaces+"/study/tables", 404, "NoSuchNamespaceException")
	c.as("").expect("POST /iceberg/v1/oauth/tokens grant_type=client_credentials", 400, "unsupported_grant_type")
	for request, want := range map[string]string{
		"GET /namespaces/assay/tables/study.cohort":     "404 NoSuchTableException",
		"GET /namespaces/assay/tables/seen":             "404 NoSuchTableException",
		"GET /namespaces/study%1Finner":                 "404 NoSuchNamespaceException",
		"GET /namespaces/assay/views/seen":              "404 NotFoundException",
		"GET /namespaces/assay/tables/labs/credentials": "404 NoSuchTableException",
		"GET /namespaces?pageToken=&pageSize=0":         "400 BadRequestException",
		"POST /namespaces":                              "403 ForbiddenException",
		"DELETE /namespaces/study":                      "403 ForbiddenException",
		"POST /namespaces/assay/tables":                 "403 ForbiddenException",
		"POST /namespaces/assay/tables/labs":            "403 ForbiddenException",
		"DELETE /namespaces/assay/tables/labs":          "403 ForbiddenException",
		"POST /tables/rename":                           "403 ForbiddenException",
		"POST /transactions/commit":                     "403 ForbiddenException",
	} {
		a := c.try("administrator", strings.Replace(request, " ", " /iceberg/v1", 1))
		if e := bodyAs[api.IcebergFailure](t, a).Error; fmt.Sprint(a.status, " ", e.Type) != want || e.Code != a.status {
			t.Errorf("%s: got %d %s, want %s", request, a.status, a.body, want)
		}
	}
}
