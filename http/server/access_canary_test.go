package server_test

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/http/server"
	"github.com/assaydb/assay/planner"
)

// scriptedEngine panics with the text of a statement that contains "panic", and blocks one that contains "block".
type scriptedEngine struct{ server.Engine }

func withScriptedEngine(e server.Engine) server.Engine { return scriptedEngine{e} }

func (e scriptedEngine) Query(ctx context.Context, req *planner.Request) (*planner.Result, error) {
	if strings.Contains(req.SQL, "panic") {
		panic(req.SQL)
	}
	if strings.Contains(req.SQL, "block") {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	return e.Engine.Query(ctx, req)
}

func TestCanariesStayWithTheirOwner(t *testing.T) {
	c := newConsortium(t, setup{level: slog.LevelDebug, engine: withScriptedEngine})
	const good, bad = "H1,canary,1\nH1,a,2\nH1,canary,too,many\nH1,b,3\n", "site,crp,canary\nH1,1,1\n"
	own := []string{
		"deliveries/" + c.deliver("h1", "H1", "p", good),
		"jobs/" + c.loadAsJob("h1", "source=H1&period=good", labHeader+good),
		"jobs/" + c.loadAsJob("h1", "source=H1&period=bad", bad),
		"inboxes/" + c.watch("H1", "canary,other\n1,2\n", "dead") + "/dead",
		"uploads/" + c.upload("h1", bad) + "/preview",
		"queries/" + c.runQuery("h1", "SELECT 'canary"),
		"queries/" + c.runQuery("h1", "SELECT * FROM labs") + "/results",
	}
	for _, path := range own {
		c.as("h1").expect("GET /v1/"+path, 200, "canary")
	}

	c.as("h1").expect("PUT /v1/tables/labs/load?source=H1&on_bad_row=reject_file "+labHeader+
		strings.Repeat(good, 60_000), 422, "bad-row")
	c.runQuery("h1", "SELECT 'canary panic'")
	seen := map[string]string{
		"panic":    c.as("h1").expect("POST /v1/sql SELECT 'canary panic'", 500, "").body,
		"password": c.as("", "Authorization", basicHeader("h1", "canary guess")).expect("GET /v1/me", 401, "").body,
		"swapped":  c.as("", "Authorization", basicHeader("canary password", "h1")).expect("GET /v1/me", 401, "").body,
		"token":    c.as("", "Authorization", "Bearer canary").expect("GET /v1/me", 401, "").body,
		"syntax":   c.try("administrator", "POST /v1/sql CREATE USER x IDENTIFIED BY 'canary secret' oops").body,
		"accounts": c.try("administrator", "GET /v1/users").body + c.try("administrator", "GET /v1/tokens").body,
	}

	others := []string{"jobs", "queries", "uploads", "inboxes", "tables", "coverage", "config", own[2] + "/events"}
	for _, sql := range []string{
		"SELECT * FROM assay.rejects", "SELECT * FROM assay.queries",
		"SELECT 1 FROM labs WHERE CAST(patient AS DATE) > NOW()",
		"SELECT 1 FROM labs WHERE JSON_EXTRACT(patient, '$') IS NULL",
	} {
		others = append(others, "sql?q="+url.QueryEscape(sql))
	}
	for _, caller := range []string{"h2", "partial", "operator", "auditor", "nobody"} {
		for _, path := range slices.Concat(own, others) {
			seen[caller+" "+path] = fmt.Sprint(c.try(caller, "GET /v1/"+path))
		}
	}

	seen["metrics"], seen["log"] = c.as("metrics").expect("GET /metrics", 200, "assay_").body, c.log.String()
	secrets := append(slices.Collect(maps.Values(c.tokens)), "canary", "argon2")
	for where, text := range seen {
		for line := range strings.Lines(strings.ReplaceAll(text, "access_canary_test.go", "")) {
			if slices.ContainsFunc(secrets, func(secret string) bool { return strings.Contains(line, secret) }) {
				t.Errorf("%s leaks: %.500s", where, line)
			}
		}
	}
}
