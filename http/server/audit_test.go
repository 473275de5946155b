package server_test

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/audit"
	"github.com/assaydb/assay/raft/catalog"
)

// auditCatalog is a catalog that can stop taking audit entries.
type auditCatalog struct {
	access.Catalog
	down atomic.Bool
}

func (c *auditCatalog) Propose(ctx context.Context, cmd catalog.Command) (catalog.Result, error) {
	if c.down.Load() {
		return catalog.Result{}, errors.New("no leader")
	}
	return c.Catalog.Propose(ctx, cmd)
}

func newAudited(t *testing.T, literals bool) (*consortium, *auditCatalog) {
	breakable := &auditCatalog{}
	return newConsortium(t, setup{audit: func(cat access.Catalog) *audit.Log {
		breakable.Catalog = cat
		return audit.Open(audit.Config{Node: "n1", Catalog: breakable, Literals: literals})
	}}), breakable
}

func (c *consortium) awaitEntry(condition string) {
	c.t.Helper()
	c.await("auditor", "POST /v1/sql?format=csv SELECT UPPER('found') FROM assay.audit WHERE "+condition, "FOUND")
}

func TestAuditCoversRoutes(t *testing.T) {
	c, _ := newAudited(t, false)
	delivery, held, query := c.create("delivery"), c.create("held"), c.create("query")
	c.create("inbox")
	c.try("h1", "GET /v1/deliveries/"+delivery+"/rejects.csv")
	c.try("h2", "GET /v1/deliveries/"+delivery+"/rejects.csv")
	c.try("h1", "GET /v1/queries/"+query+"/results")
	c.try("h1", "POST /v1/deliveries/"+held+"/approve")
	c.try("steward", "POST /v1/deliveries/"+held+"/approve")
	c.as("steward").expect("POST /v1/sql CREATE TABLE audit (n BIGINT)", 200, "") // must not hide the log

	index := strconv.FormatUint(c.parts.Catalog.Snapshot().Index(), 10)
	c.as("analyst").expect("POST /v1/sql?at="+index+" SELECT crp FROM labs", 200, "")
	c.try("nobody", "GET /v1/tables/labs")
	c.try("h2", "GET /v1/queries/"+query)
	c.try("analyst", "GET /v1/tables/labs/changes")
	c.deliver("h1", "H1", "fine", "H1,a,1.25\n")
	c.administer(`PATCH /v1/users/partial {"disabled":true}`)
	c.try("partial", "GET /v1/me")
	for _, entry := range []string{
		"('nobody', 'get table', 'refused')", "('h2', 'get query', 'refused')", "('partial', 'sign in', 'refused')",
		"('the-analyst', 'list changes', 'ok')", "('the-analyst', 'select', 'ok') AND as_of = '" + index + "'",
		"('h2', 'get rejects csv', 'started') AND table_reads IS NULL",
		"('h1', 'load', 'ok') AND sources = 'H1' AND detail LIKE 'widened crp from % to DECIMAL%'",
		"('h1', 'get rejects csv', 'ok') AND sources = 'H1' AND column_names = 'labs.(rejects)'",
		"('tester', 'checks changed', 'ok') AND rule_after LIKE '%rows_change%'",
		"('h1', 'get rejects csv', 'ok') AND bytes > 0 AND delivery_ids = '" + delivery + "'",
		"('h2', 'get rejects csv', 'refused') AND address = '127.0.0.1' AND policy_version > 0",
		"('h1', 'select', 'ok') AND object LIKE '%" + query + "%' AND delivery_ids LIKE '%" + delivery + "%'",
		"('h1', 'get results', 'ok') AND object LIKE '%" + query + "%'",
		"('h1', 'approve delivery', 'refused')",
		"('the-steward', 'approve delivery', 'ok') AND table_names = 'labs'",
		"('the-steward', 'load', 'ok') AND row_count = 1",
	} {
		c.awaitEntry("(user_name, action, outcome) = " + entry)
	}
}

func TestAuditLiteralsExcludePasswords(t *testing.T) {
	c, _ := newAudited(t, true)
	for _, sql := range []string{
		"CREATE USER eve IDENTIFIED BY 'canary password'", "CRATE USR eve 'canary'", "SET @p = 'canary'",
		"SELECT 'canary' INTO @p", "SELECT crp FROM labs WHERE patient = 'Smith'",
	} {
		c.try("administrator", "POST /v1/sql "+sql)
	}
	c.awaitEntry("user_name = 'the-administrator' AND detail LIKE '%Smith%'")
	if a := c.try("auditor", "POST /v1/sql SELECT * FROM assay.audit"); strings.Contains(a.body, "canary") {
		t.Error(a.body)
	}
}

func TestAuditKeepsRangedDownloadsStable(t *testing.T) {
	c, _ := newAudited(t, false)
	const path = "/v1/sql?format=parquet&q=SELECT+crp,NOW(6)+FROM+labs"
	first := c.as("analyst").expect("HEAD "+path, 200, "")
	c.as("analyst", "Range", "bytes=4-", "If-Match", first.header.Get("ETag")).expect("GET "+path, 206, "")
}

func TestAuditOutageWithholdsData(t *testing.T) {
	c, cat := newAudited(t, false)
	delivery := c.create("delivery")
	const file = "GET /v1/sql?format=parquet&q=SELECT+patient+FROM+labs"
	c.as("steward").expect(file, 200, "")

	cat.down.Store(true)
	defer cat.down.Store(false)
	for range 40_000 { // with a full queue, requests fail without waiting
		c.parts.Auth.AuditLog().Record(t.Context(), audit.Entry{}, nil)
	}
	for _, request := range []string{
		file, "POST /v1/sql SELECT patient FROM labs", "POST /v1/sql SELECT COUNT(*) FROM labs",
		"POST /v1/sql SELECT MAX(crp) INTO @m FROM labs", "POST /v1/sql SET @m = (SELECT MAX(crp) FROM labs)",
		"POST /v1/sql SUMMARIZE labs", "POST /v1/sql DROP TABLE labs", "GET /v1/deliveries/" + delivery + "/rejects",
		"PUT /v1/tables/labs/load " + labHeader + "H1,a,1\n",
	} {
		c.as("steward").expect(request, 503, "audit-unavailable")
	}
	c.as("operator").expect("POST /v1/sql SELECT * FROM assay.nodes", 200, "")
	c.administer("DELETE /v1/users/h2")
}

func TestAuditDropsAliases(t *testing.T) {
	c, _ := newAudited(t, false)
	for _, sql := range []string{
		"SELECT SUM(patient = 'P1042') AS P1042, MAX(crp) AS crp FROM labs l ORDER BY p1042",
		"WITH P1042 (P1043) AS (SELECT crp FROM labs) SELECT P1043 P1044 FROM P1042 P1045",
		"SELECT SUM(P1042) OVER P1043 FROM (SELECT crp FROM labs) P1044 (P1042) WINDOW P1043 AS ()",
		"CREATE VIEW last AS SELECT crp FROM labs AS P1042",
	} {
		c.as("steward").expect("POST /v1/sql "+sql, 200, "")
	}
	c.awaitEntry("detail = 'SELECT SUM(patient = ?) AS ?, MAX(crp) AS crp FROM labs l ORDER BY ?'")
	c.awaitEntry("detail = 'CREATE VIEW last AS SELECT crp FROM labs AS ?'")
	if a := c.try("auditor", "POST /v1/sql SELECT detail FROM assay.audit"); strings.Contains(a.body, "P104") {
		t.Errorf("the log has an alias: %s", a.body)
	}
}
