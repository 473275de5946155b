package main

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"io"
	"math/rand/v2"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/storage/testtier"
)

// rightsWorld is a node whose users have random roles. Each seed adds a table with random rules.
type rightsWorld struct {
	*mysqlNode
	users   []modelUser
	clients map[string]*client.Client
	conns   map[string]*mysqlConn
	hashes  map[string]string // from the model's spelling to the real one, and back
}

// TestRightsCombine compares every cell that HTTP and MySQL return with the model. Even seeds use only the statements
// of release 4f39800.
func TestRightsCombine(t *testing.T) {
	t.Parallel()
	w := &rightsWorld{
		mysqlNode: startMySQL(t, 1, 1),
		clients:   map[string]*client.Client{}, conns: map[string]*mysqlConn{}, hashes: map[string]string{},
	}
	w.admin(t, "CREATE ROLE a, b, c", "CREATE TABLE listed (patient TEXT)",
		"INSERT INTO listed VALUES ('H1-0'), ('H2-1'), ('H2-1'), ('H3-0'), (NULL)")

	r := rand.New(rand.NewPCG(50, 1))
	w.addUser(t, modelUser{name: "maker", source: "H1", roles: []string{"steward", "c"}})
	for i := range 8 {
		roles := []string{"a", "b", "c", "analyst", "hospital"}
		r.Shuffle(len(roles), func(i, j int) { roles[i], roles[j] = roles[j], roles[i] })
		w.addUser(t, modelUser{name: fmt.Sprint("u", i), source: fmt.Sprint("H", 1+i%3), roles: roles[:1+(i+1)%4]})
	}

	seeds := testtier.Soaked(testtier.Size(t, 2, max(6, testtier.Scaled(30))), 600)
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { w.play(t, seed) })
	}
}

func (w *rightsWorld) addUser(t *testing.T, u modelUser) {
	w.admin(t, fmt.Sprintf("CREATE USER %s DEFAULT ROLE %s ATTRIBUTE source = '%s'",
		u.name, strings.Join(u.roles, ", "), u.source))
	token := w.tokenFor(t, u.name).Token
	conn, err := w.dial(t, u.name, token, "assay")
	noError(t, err)

	u.active = u.roles
	w.users = append(w.users, u)
	w.clients[u.name], w.conns[u.name] = (&member{url: w.url}).clientWith(t, token), conn
}

func (w *rightsWorld) play(t *testing.T, seed int) {
	r, name, classic := rand.New(rand.NewPCG(uint64(seed), 2)), fmt.Sprint("t", seed), seed%2 == 0
	m := w.createTable(t, r, name)
	statements := slices.Concat(drawGrants(r, m, name, classic), drawRules(r, m, name, classic))
	t.Log(strings.Join(statements, ";\n"))
	w.admin(t, statements...)
	w.admin(t, fmt.Sprintf("CREATE VIEW %s_ids AS SELECT id FROM %[1]s", name))

	for _, u := range w.users {
		seen := m.seenBy(u)
		w.expect(t, u, name, seen)
		var ids []modelRow
		for _, row := range seen {
			ids = append(ids, modelRow{"id": row["id"]})
			checkOneRoleShows(t, m, u, row)
		}
		w.expect(t, u, name+"_ids", ids)
	}
	if classic {
		return
	}

	for _, u := range w.users {
		u.active = u.roles[r.IntN(len(u.roles)):]
		w.conns[u.name].text("SET ROLE " + strings.Join(u.active, ", "))
		w.compare(t, u, name, w.overMySQL(t, u, name), m.seenBy(u))
		w.conns[u.name].text("SET ROLE ALL")
	}
	w.playCopies(t, r, m, name)
}

// playCopies has a steward make a copy and a view with its rights. Both show what it sees, to those they are granted to.
func (w *rightsWorld) playCopies(t *testing.T, r *rand.Rand, m *modelTable, name string) {
	maker := w.users[0]
	for i, create := range []string{"CREATE TABLE", "CREATE SQL SECURITY DEFINER VIEW"} {
		made, grantee := fmt.Sprint(name, "_", i), oneOf(r, "a", "b", "analyst", "hospital")
		w.conns[maker.name].text(create + " " + made + " AS SELECT * FROM " + name)
		if i == 0 {
			w.admin(t, "ALTER TABLE "+made+" SET SUBJECT NONE")
		}
		w.admin(t, "GRANT SELECT ON "+made+" TO "+grantee)
		for _, u := range w.users {
			var want []modelRow
			if u.name == maker.name || slices.Contains(u.roles, grantee) {
				want = m.seenBy(maker)
			}
			w.expect(t, u, made, want)
		}
	}
}

// checkOneRoleShows holds the model itself to the promise: what is in clear is so for one of the roles alone.
func checkOneRoleShows(t *testing.T, m *modelTable, u modelUser, seen modelRow) {
	id, _ := strconv.Atoi(seen["id"])
	for column, cell := range seen {
		showsAlone := func(role string) bool {
			alone := modelUser{source: u.source, roles: []string{role}, active: []string{role}}
			return slices.ContainsFunc(m.seenBy(alone), func(row modelRow) bool {
				return row["id"] == seen["id"] && row[column] == cell
			})
		}
		if cell == m.rows[id][column] && !slices.ContainsFunc(u.roles, showsAlone) {
			t.Fatalf("no role of %v alone shows %s of %v", u, column, seen)
		}
	}
}

func (w *rightsWorld) createTable(t *testing.T, r *rand.Rand, name string) *modelTable {
	w.admin(t, "CREATE TABLE "+name+" (id INT, patient TEXT, test TEXT, value INT) SUBJECT NONE")
	m := &modelTable{grants: map[string][]string{"analyst": modelColumns, "steward": modelColumns}}
	for _, source := range []string{"H1", "H2", "H3"} {
		file := "id,patient,test,value\n"
		for i := range 4 {
			row := modelRow{
				"id": fmt.Sprint(len(m.rows)), "patient": fmt.Sprint(source, "-", i%3), "_source": source,
				"test": oneOf(r, "GLU", "HIV", "K"), "value": fmt.Sprint(r.IntN(10)),
			}
			m.rows = append(m.rows, row)
			file += row["id"] + "," + row["patient"] + "," + row["test"] + "," + row["value"] + "\n"
		}
		_, err := w.http(t).Load(t.Context(), client.Upload{
			Table: name, Name: "labs.csv", Values: url.Values{"source": {source}, "period": {"2025-01"}},
			Open: func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(file)), nil },
		})
		noError(t, err)
	}
	return m
}

func drawGrants(r *rand.Rand, m *modelTable, name string, classic bool) (statements []string) {
	roles := []string{"a", "b", "c", "hospital"}
	if !classic && r.IntN(3) == 0 {
		statements, roles = []string{"REVOKE SELECT ON " + name + " FROM analyst"}, append(roles, "analyst")
		delete(m.grants, "analyst")
	}

	for _, role := range roles {
		if r.IntN(4) == 0 || role == "hospital" && r.IntN(2) == 0 {
			continue
		}
		m.grants[role] = slices.DeleteFunc(slices.Clone(modelColumns), func(c string) bool {
			return c != "id" && r.IntN(4) == 0
		})
		statements = append(statements,
			fmt.Sprintf("GRANT SELECT (%s) ON %s TO %s", strings.Join(m.grants[role], ", "), name, role))
	}
	return statements
}

func drawRules(r *rand.Rand, m *modelTable, name string, classic bool) (statements []string) {
	listed := func(row modelRow) bool { return strings.Contains("H1-0 H2-1 H3-0", row["patient"]) }
	conditions := []struct {
		sql    string
		passes func(modelRow) bool
	}{
		{"TRUE", func(modelRow) bool { return true }},
		{"test = 'GLU'", func(row modelRow) bool { return row["test"] == "GLU" }},
		{"test <> 'HIV'", func(row modelRow) bool { return row["test"] != "HIV" }},
		{"_source IN ('H2', 'H3')", func(row modelRow) bool { return row["_source"] != "H1" }},
		{"POW(value, 2) > 20 OR test LIKE 'K%'", func(row modelRow) bool { return row["value"] > "4" || row["test"] == "K" }},
		{"patient IN TABLE listed", listed},
		{"patient NOT IN TABLE listed", func(row modelRow) bool { return !listed(row) }},
		{"value < 3 OR patient IN (SELECT * FROM listed)", func(row modelRow) bool { return row["value"] < "3" || listed(row) }},
	}
	masks := []string{"NULL", "FIRST(2)", "HASH", "HASH('a')", "HASH('b')"}
	if classic {
		conditions, masks = conditions[:4], masks[:3]
	}

	for i := range 1 + r.IntN(7) {
		rule := modelRule{to: oneOf(r, "PUBLIC", "a", "b", "c", "analyst", "hospital")}
		isMask, audience := r.IntN(5) < 2, rule.to
		rule.restrictive = !classic && r.IntN(3) == 0
		if (isMask || rule.restrictive) && r.IntN(2) == 0 {
			rule.except = oneOf(r, "hospital", "hospital", "a", "b")
			audience += " EXCEPT " + rule.except
		}

		if isMask {
			rule.column, rule.how = oneOf(r, "patient", "patient", "value"), "NULL"
			if rule.column == "patient" {
				rule.how = oneOf(r, masks...)
			}
			statements = append(statements,
				fmt.Sprintf("CREATE MASK m%d ON %s (%s) TO %s USING %s", i, name, rule.column, audience, rule.how))
		} else {
			c, kind := conditions[r.IntN(len(conditions))], map[bool]string{true: "AS RESTRICTIVE"}[rule.restrictive]
			rule.passes = c.passes
			statements = append(statements,
				fmt.Sprintf("CREATE ROW POLICY p%d ON %s %s TO %s USING (%s)", i, name, kind, audience, c.sql))
		}
		m.rules = append(m.rules, rule)
	}
	return statements
}

func (w *rightsWorld) expect(t *testing.T, u modelUser, table string, want []modelRow) {
	t.Helper()
	var body bytes.Buffer
	query := client.Statement{SQL: "SELECT * FROM " + table + " ORDER BY id", Format: "csv"}
	if _, err := w.clients[u.name].Run(t.Context(), query, &body); !isAbsent(err) {
		noError(t, err)
	}
	records, err := csv.NewReader(&body).ReadAll()
	noError(t, err)

	w.compare(t, u, table+" over HTTP", records, want)
	w.compare(t, u, table+" over MySQL", w.overMySQL(t, u, table), want)
}

func isAbsent(err error) bool {
	return err != nil && strings.Contains(err.Error(), "there is no table")
}

// overMySQL returns the names of the columns, and then the rows.
func (w *rightsWorld) overMySQL(t *testing.T, u modelUser, table string) [][]string {
	t.Helper()
	lines, err := w.conns[u.name].lines("SELECT * FROM " + table + " ORDER BY id")
	if isAbsent(err) {
		return nil
	}
	noError(t, err)

	records := [][]string{regexp.MustCompile(`(?m)^\w+`).FindAllString(w.conns[u.name].text("DESCRIBE "+table), -1)}
	for _, line := range lines {
		records = append(records, strings.Split(line, "\t"))
	}
	return records
}

// compare takes a missing column for NULL. A hash must be the same for one label and patient, and for no other.
func (w *rightsWorld) compare(t *testing.T, u modelUser, what string, records [][]string, want []modelRow) {
	t.Helper()
	if max(0, len(records)-1) != len(want) {
		t.Fatalf("%v reads other rows of %s:\n got %v\nwant %v", u, what, records, want)
	}

	for i, row := range want {
		for column, cell := range row {
			got := "NULL"
			if at := slices.Index(records[0], column); at >= 0 && records[i+1][at] != "" {
				got = records[i+1][at]
			}
			if strings.HasPrefix(cell, "HASH") && len(got) == 32 && w.hashes[cell]+w.hashes[got] == "" {
				w.hashes[cell], w.hashes[got] = got, cell
			}
			if got != cell && got != w.hashes[cell] {
				t.Fatalf("%v reads %s = %s in row %s of %s, want %s", u, column, got, row["id"], what, cell)
			}
		}
	}
}
