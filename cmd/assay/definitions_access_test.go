package main

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/assaydb/assay/cmd/assay/internal/definitions"
	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/storage/testtier"
)

var applySeeds = flag.Int("apply-seeds", 1, "how many seeds TestApplyNeverOpensData runs")

// TestApplyNeverOpensData goes from one random set of files to the next: first without --prune or with an
// interruption, then to the end. Every user reads everything after each request that changes something.
func TestApplyNeverOpensData(t *testing.T) {
	t.Parallel()
	rounds := 16
	if testing.Short() {
		rounds = testtier.Size(t, 2, 6)
	}
	for seed := range *applySeeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			w, rng := newApplyWorld(t), rand.New(rand.NewPCG(uint64(seed), 0))
			choices, old := map[string]int{}, ""
			for round := range rounds {
				files := randomDefinitions(rng, choices, w.lake)
				noError(t, os.WriteFile(filepath.Join(w.dir, "all.yaml"), []byte(files), 0o600))
				allowed := w.read()
				clear(w.seen)

				if round%2 == 1 {
					err := w.apply(false, -1)
					if t.Log("without --prune:", err); err != nil && !strings.Contains(err.Error(), "add --prune") {
						t.Fatalf("round %d: %v\nfrom\n%s\nto\n%s", round, err, old, files)
					}
				} else if err := w.apply(true, 1+rng.IntN(12)); err != nil &&
					!strings.Contains(err.Error(), "cut off") {
					t.Fatalf("round %d: %v\nfrom\n%s\nto\n%s", round, err, old, files)
				}
				if err := w.apply(true, -1); err != nil {
					t.Fatalf("round %d: %v\nfrom\n%s\nto\n%s", round, err, old, files)
				}

				maps.Copy(allowed, w.read())
				for cell, request := range w.seen {
					if !allowed[cell] {
						t.Fatalf("round %d: %s after %s\nfrom\n%s\nto\n%s", round, cell, request, old, files)
					}
				}
				t.Logf("round %d: %d cells are allowed", round, len(allowed))
				old = files
			}

			plan, err := w.plan(true)
			if noError(t, err); plan.Differences() > 0 {
				plan.Print(t.Output())
				t.Error("the cluster differs from the files")
			}
		})
	}
}

// randomDefinitions makes some of the last set's choices anew.
func randomDefinitions(rng *rand.Rand, choices map[string]int, lake string) string {
	volatility := []float64{0.1, 0.3, 1}[rng.IntN(3)]
	pick := func(what string, options ...string) string {
		if _, made := choices[what]; !made || rng.Float64() < volatility {
			choices[what] = rng.IntN(len(options))
		}
		return options[choices[what]]
	}
	var documents []string
	add := func(format string, args ...any) { documents = append(documents, "{"+fmt.Sprintf(format, args...)+"}") }
	has := func(what string) bool { return pick(what, "yes", "yes", "") != "" }
	audience := func(what string) string {
		return pick(what+" to", "to: [a]", "to: [b, own]", "to: [a, b]", "to: [public]", "to: [public], except: [a]",
			"to: [public], except: [own]", "to: [analyst, ann]")
	}
	grants := func(list ...string) string {
		return strings.Join(slices.DeleteFunc(list, func(g string) bool { return g == "" }), ", ")
	}

	add("kind: table, name: labs, no_subject: true, columns: {id: INT, patient: VARCHAR, site: VARCHAR, note: VARCHAR}")
	add("kind: attached_table, name: lake, no_subject: true, location: %q, columns: {id: INT, patient: VARCHAR%s}", lake,
		pick("lake", "", ", note: VARCHAR"))
	if choices["lake"] == 1 {
		add("kind: mask, table: lake, column: note, method: hash, %s", audience("lake"))
	}
	for _, name := range []string{"patient", "note"} {
		if has(name) {
			add("kind: mask, table: labs, column: %s, %s, method: %s", name, audience(name),
				pick(name+" method", "hash", `"null"`, "first, length: 2"))
		}
	}
	for _, name := range []string{"p", "q"} {
		if has(name) {
			add("kind: policy, name: %s, table: labs, restrictive: %s, %s, using: %q", name,
				pick(name+" kind", "true", "false"), audience(name),
				pick(name+" using", "site = 'N'", "id > 2", "id > 1", "site IN (USER_ATTRIBUTE('site'))"))
		}
	}

	query := func(what string) string {
		return fmt.Sprintf("SELECT id, %s FROM labs WHERE id %s", pick(what+" shows", "patient", "note", "site"),
			pick(what+" rows", "< 3", "> 1"))
	}
	add("kind: function, name: shown, parameters: [{name: p, type: VARCHAR}], expression: %q", pick("f", "p", "'-'"))
	add("kind: view, name: inside, sql: %q", "SELECT id, shown("+pick("inside", "patient", "note")+") AS x FROM labs")
	add("kind: view, name: outside, definer: true, sql: %q", "SELECT * FROM inside WHERE id "+pick("out", "< 3", "> 1"))
	add("kind: view, name: lent, definer: true, owner: own, sql: %q", query("lent"))
	add("kind: endpoint, name: called, run_as: owner, owner: own, sql: %q", query("called"))

	for _, role := range []string{"a", "b"} {
		add("kind: role, name: %s, grants: [%s]", role, grants(
			pick(role+" labs", "", "{right: select, table: labs}", `{right: select, table: "*"}`,
				"{right: select, table: labs, columns: [id, note]}",
				"{right: select, table: labs, columns: [id, patient]}"),
			pick(role+" outside", "", "{right: select, table: outside}"),
			pick(role+" lent", "", "{right: select, table: lent}"),
			pick(role+" called", "", "{right: execute, endpoint: called}")))
	}
	add("kind: role, name: analyst, grants: [%s], revoked: [%s]",
		grants(`{right: select, table: "*"}`, pick("analyst", "", "{right: select, table: lent}")),
		pick("revoked", "", "", "{right: select, table: labs}"))
	add("kind: user, name: own, attributes: {site: [%s]}, grants: [{right: select, table: labs}, "+
		`{right: manage, table: "*"}]`, pick("own", "N", "S"))
	for _, user := range applyReaders {
		if user == "ann" || has(user) {
			add("kind: user, name: %s, attributes: {site: [%s]}, grants: [%s]", user,
				pick(user+" site", "N", "S"), grants(
					pick(user+" a", "", "{role: a}"), pick(user+" b", "", "{role: b}"),
					pick(user+" analyst", "", "", "{role: analyst}")))
		}
	}
	return strings.Join(documents, "\n---\n")
}

// Masks and grants must outlast the columns and tables that are pruned, and precede the rows of new ones.
func TestApplyKeepsComingAndGoingDataClosed(t *testing.T) {
	t.Parallel()
	w := newApplyWorld(t)
	w.sql("CREATE TABLE extra AS SELECT id, note FROM labs", "CREATE USER ann DEFAULT ROLE analyst",
		"CREATE MASK ON labs (note) USING NULL", "REVOKE SELECT ON extra FROM analyst")
	noError(t, os.WriteFile(filepath.Join(w.dir, "all.yaml"), []byte(`
{kind: table, name: labs, no_subject: true, columns: {id: INT, patient: VARCHAR, site: VARCHAR, note2: VARCHAR}}
---
{kind: table, name: fresh, columns: {id: INT, note: VARCHAR}}
---
{kind: mask, table: fresh, column: note, method: "null", to: [public]}
---
{kind: mask, table: labs, column: note2, method: "null", to: [public]}
---
{kind: user, name: ann, grants: [{role: analyst}]}
---
{kind: role, name: analyst, grants: [{right: select, table: "*"}]}
---
{kind: attached_table, name: lake, location: "`+w.lake+`", columns: {id: INT, note: VARCHAR}}
---
{kind: mask, table: lake, column: note, method: "null", to: [public]}`), 0o600))

	for requests := 1; ; requests++ {
		err := w.apply(true, requests)
		if err == nil {
			break
		}
		if !strings.Contains(err.Error(), "cut off") {
			t.Fatal(err)
		}
		for _, text := range []string{"INSERT INTO fresh VALUES (1, 'n1x')", "UPDATE labs SET note2 = 'n1x'"} {
			w.admin.Run(t.Context(), client.Statement{SQL: text, Format: "json"}, new(bytes.Buffer)) // once they exist
		}
	}
	for cell, request := range w.seen {
		if strings.Contains(cell, "note") {
			t.Errorf("%s after %s", cell, request)
		}
	}
	if cells := w.read(); !cells["ann sees lake.id = 1 in row 1"] || !cells["ann sees labs.site = N in row 1"] {
		t.Errorf("in the end: %v", cells)
	}
}

var applyReaders = []string{"ann", "bob", "cy"}

// applyWorld is a node behind a proxy that lets the readers ask after each change.
type applyWorld struct {
	t              *testing.T
	url, dir, lake string
	admin, proxied *client.Client

	mu       sync.Mutex
	tokens   map[string]string
	seen     map[string]string // cells, with the request after which they first showed
	requests int               // until the proxy cuts apply off; negative for never
}

func newApplyWorld(t *testing.T) *applyWorld {
	const token = "a-token-of-the-token-file-for-this-test"
	lake, tokens := t.TempDir(), filepath.Join(t.TempDir(), "tokens")
	noError(t, os.WriteFile(tokens, []byte(token+"\n"), 0o600))
	n := start(t, t.TempDir(), "--token-file", tokens, "--inbox-roots", lake)
	w := &applyWorld{
		t: t, url: n.url, dir: t.TempDir(), lake: "file://" + lake + "/",
		tokens: map[string]string{}, seen: map[string]string{},
	}

	proxy := httptest.NewServer(w)
	t.Cleanup(proxy.Close)
	connect := func(address string) *client.Client {
		c, err := client.New(address, token)
		noError(t, err)
		t.Cleanup(func() { c.Close() })
		return c
	}
	w.admin, w.proxied = connect(n.url), connect(proxy.URL)

	w.sql("CREATE TABLE labs (id INT, patient VARCHAR, site VARCHAR, note VARCHAR) SUBJECT NONE",
		"INSERT INTO labs VALUES (1,'P1x','N','n1x'), (2,'P2x','S','n2x'), (3,'P3x','N','n3x'), (4,'P4x','S','n4x')")
	var file bytes.Buffer
	_, err := w.admin.Run(t.Context(), client.Statement{SQL: "SELECT * FROM labs", Format: "parquet"}, &file)
	noError(t, errors.Join(err, os.WriteFile(filepath.Join(lake, "part.parquet"), file.Bytes(), 0o600)))
	return w
}

func (w *applyWorld) sql(statements ...string) {
	for _, text := range statements {
		_, err := w.admin.Run(w.t.Context(), client.Statement{SQL: text, Format: "json"}, new(bytes.Buffer))
		noError(w.t, err)
	}
}

func (w *applyWorld) ServeHTTP(out http.ResponseWriter, r *http.Request) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.requests == 0 {
		out.Header().Set("Content-Type", "application/problem+json")
		out.WriteHeader(http.StatusConflict)
		fmt.Fprint(out, `{"status":409,"detail":"cut off"}`)
		return
	}

	target, _ := url.Parse(w.url)
	answer := httptest.NewRecorder()
	httputil.NewSingleHostReverseProxy(target).ServeHTTP(answer, r)
	if r.Method != http.MethodGet {
		w.requests--
		for cell := range w.read() {
			if w.seen[cell] == "" {
				w.seen[cell] = r.Method + " " + r.URL.Path
			}
		}
	}
	maps.Copy(out.Header(), answer.Header())
	out.WriteHeader(answer.Code)
	answer.Body.WriteTo(out)
}

func (w *applyWorld) plan(prune bool) (*definitions.Plan, error) {
	w.cutOffAfter(-1)
	options := definitions.Options{Prune: prune, DropData: prune, Scratch: startScratch}
	return definitions.NewPlan(w.t.Context(), definitions.Server{Client: w.proxied}, w.dir, options)
}

func (w *applyWorld) cutOffAfter(requests int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.requests = requests
}

func (w *applyWorld) apply(prune bool, requests int) error {
	plan, err := w.plan(prune)
	if err == nil {
		w.cutOffAfter(requests)
		_, err = plan.Apply(w.t.Context())
	}
	return err
}

// read returns the cells that the readers see now. A clear value counts for its masked forms too.
func (w *applyWorld) read() map[string]bool {
	cells := map[string]bool{}
	for _, user := range applyReaders {
		ask := func(path string) (int, string) {
			return get(w.t, w.url+path, "Authorization", "Bearer "+w.tokens[user])
		}
		if w.admin.Call(w.t.Context(), http.MethodGet, "/v1/users/"+user, nil, nil) != nil {
			delete(w.tokens, user)
			continue
		}
		if w.tokens[user] == "" {
			var made api.Credential
			body := map[string]string{"user": user}
			if err := w.admin.Call(w.t.Context(), http.MethodPost, "/v1/tokens", body, &made); err != nil {
				w.t.Error(err)
			}
			w.tokens[user] = made.Token
		}

		for _, name := range []string{"labs", "lake", "extra", "fresh", "outside", "lent", "called"} {
			path := "/v1/sql?format=csv&q=SELECT+*+FROM+" + name
			if name == "called" {
				path = "/v1/q/called.csv"
			}
			status, body := ask(path)
			if status == http.StatusUnauthorized {
				break // it is locked
			} else if status == http.StatusOK {
				addCells(cells, user+" sees "+name, body)
			}
		}
	}
	return cells
}

func addCells(cells map[string]bool, prefix, csv string) {
	lines := strings.Fields(csv)
	header := strings.Split(lines[0], ",")
	for _, line := range lines[1:] {
		values := strings.Split(line, ",")
		for i, value := range values {
			forms := []string{value}
			switch {
			case value == "":
				forms = nil
			case len(value) > 3:
				forms = []string{"a hash"}
			case len(value) == 3:
				forms = append(forms, "a hash", value[:2])
			}
			for _, form := range forms {
				cells[fmt.Sprintf("%s.%s = %s in row %s", prefix, header[i], form, values[0])] = true
			}
		}
	}
}
