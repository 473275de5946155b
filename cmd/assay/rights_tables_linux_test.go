package main

import (
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/storage/testtier"
)

// plainUsers is a node on which nobody has set anything but its users. It speaks only HTTP, as every release does.
type plainUsers struct {
	t      *testing.T
	url    string
	tokens map[string]string
}

var tokenMember = regexp.MustCompile(`"token":\s*"([^"]+)"`)

// newPlainUsers creates the administrator root, the stewards sam and sue, the analyst ada, the clerks h1 and h2, and
// bi, who is granted all tables.
func newPlainUsers(t *testing.T, url string) *plainUsers {
	u := &plainUsers{t: t, url: url, tokens: map[string]string{}}
	u.sql("", "CREATE USER root IDENTIFIED BY '"+mysqlPassword+"' DEFAULT ROLE administrator")
	session, err := (&member{url: url}).clientWith(t, "").Login(t.Context(), "root", mysqlPassword)
	noError(t, err)
	u.tokens["root"] = session.Token

	u.sql("root", "CREATE USER sam DEFAULT ROLE steward", "CREATE USER sue DEFAULT ROLE steward",
		"CREATE USER ada DEFAULT ROLE analyst",
		"CREATE USER h1 DEFAULT ROLE hospital ATTRIBUTE source = 'H1'",
		"CREATE USER h2 DEFAULT ROLE hospital ATTRIBUTE source = 'H2'", "CREATE USER bi", "GRANT SELECT ON *.* TO bi")
	for _, name := range []string{"sam", "sue", "ada", "h1", "h2", "bi"} {
		u.tokens[name] = tokenMember.FindStringSubmatch(u.must("root", "POST /v1/tokens", `{"user":"`+name+`"}`))[1]
	}
	return u
}

// try sends "METHOD PATH" with a body, and reports whether that succeeds.
func (u *plainUsers) try(user, request, body string) (answer string, ok bool) {
	u.t.Helper()
	method, path, _ := strings.Cut(request, " ")
	r, err := http.NewRequestWithContext(u.t.Context(), method, u.url+path, strings.NewReader(body))
	noError(u.t, err)
	if user != "" {
		r.Header.Set("Authorization", "Bearer "+u.tokens[user])
	}
	if strings.HasPrefix(body, "{") {
		r.Header.Set("Content-Type", "application/json")
	}

	response, err := http.DefaultClient.Do(r)
	noError(u.t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	noError(u.t, err)
	return string(text), response.StatusCode < http.StatusMultipleChoices
}

func (u *plainUsers) must(user, request, body string) string {
	u.t.Helper()
	answer, ok := u.try(user, request, body)
	if !ok {
		u.t.Fatalf("%s: %s %s: %s", user, request, body, answer)
	}
	return answer
}

func (u *plainUsers) ask(user, statement string) (answer string, ok bool) {
	u.t.Helper()
	return u.try(user, "POST /v1/sql?format=csv", statement)
}

func (u *plainUsers) sql(user string, statements ...string) {
	u.t.Helper()
	for _, statement := range statements {
		u.must(user, "POST /v1/sql", statement)
	}
}

// plantedSecret matches the patients' numbers, names, dates of birth and notes of secretResults.
var plantedSecret = regexp.MustCompile(`Z77\d{4}|Quillfeather|1931-0|called Mrs`)

// secretResults has six results of H1, under the headings of a patient, a name, a date of birth and a note.
func secretResults(headings [4]string) string {
	file := strings.Join(headings[:], ",") + ",taken,test,value,unit\n"
	for i := range 6 {
		file += fmt.Sprintf("Z77%04d,Quillfeather%c,1931-0%d-17,called Mrs Doe %d,2025-01-%d 08:30,%s,%d.25,mmol/L\n",
			i/2, 'a'+i/2, 1+i/2, i, 14+i, []string{"GLU", "K"}[i%2], 41+i)
	}
	return file
}

// tableMaker is one way in which the steward makes the table $t. $p, $n, $b and $c stand for the headings. It may read
// $t_raw, which a plain load has made, and $t_base, which has a subject.
type tableMaker struct{ request, body string }

const plantedColumns = "($p TEXT, $n TEXT, $b DATE, $c TEXT, taken DATETIME, test TEXT, value DECIMAL(6,2), unit TEXT)"

func tableMakers() map[string][]tableMaker {
	statement := func(text string) tableMaker { return tableMaker{"POST /v1/sql", text} }
	deliver := tableMaker{"PUT /v1/tables/$t/load?source=H1&period=2025-01", "$file"}
	return map[string][]tableMaker{
		"a hospital's file": {deliver},
		"a file":            {{"PUT /v1/tables/$t/load", "$file"}},
		"a reference file":  {{"PUT /v1/tables/$t/load?reference=1", "$file"}},
		"a template":        {{"PUT /v1/tables/$t/load?source=H1&period=2025-01&template=$t_base", "$file"}},
		"a sample":          {{"PUT /v1/tables/$t/sample?patient_column=$p&time_zone=UTC", "$file"}, deliver},
		"a definition":      {statement("CREATE TABLE $t " + plantedColumns), deliver},
		"a subject":         {statement("CREATE TABLE $t " + plantedColumns + " SUBJECT ($p) PER SOURCE"), deliver},
		"a later subject":   {deliver, {"PUT /v1/tables/$t", `{"subject":{"column":"$p","per_source":true}}`}},
		"LIKE":              {statement("CREATE TABLE $t LIKE $t_base"), deliver},
		"a new name":        {statement("RENAME TABLE $t_raw TO $t")},
		"a copy":            {statement("CREATE TABLE $t AS SELECT * FROM $t_base")},
		"a raw copy":        {statement("CREATE TABLE $t AS SELECT * FROM $t_raw")},
		"other names":       {statement("CREATE TABLE $t AS SELECT $n AS x, $b AS y, $c AS z, value FROM $t_base")},
		"an INSERT":         {statement("CREATE TABLE $t " + plantedColumns), statement("INSERT INTO $t SELECT * FROM $t_base")},
		"a stored view":     {statement("CREATE MATERIALIZED VIEW $t AS SELECT * FROM $t_base")},
		"a picking total": {
			statement("CREATE TABLE $t AS SELECT test, MAX(value) AS top, ARG_MAX($c, value) AS why FROM $t_base GROUP BY 1"),
		},
		"a replacement": {
			statement("CREATE TABLE $t (value INT)"), statement("CREATE OR REPLACE TABLE $t AS SELECT * FROM $t_raw"),
		},
	}
}

// TestRightsCombineWithNewTables makes a table in each way, grants it plainly as the refusals advise, and looks for the
// planted values in all that anybody but its keepers can read.
func TestRightsCombineWithNewTables(t *testing.T) {
	t.Parallel()
	drawNewTables(t, serve(t, binary(t), filepath.Join(t.TempDir(), "data"), "--mirror", "none").url)
}

func drawNewTables(t *testing.T, url string) {
	u, makers := newPlainUsers(t, url), tableMakers()
	r := rand.New(rand.NewPCG(123, 1))
	serial := 0
	for range testtier.Soaked(testtier.Size(t, 1, 2), 20) {
		for _, way := range slices.Sorted(maps.Keys(makers)) {
			serial++
			name := fmt.Sprint("t", serial)
			headings := oneOf(r, [4]string{"patient_id", "surname", "birth_date", "note"},
				[4]string{"PatNr", "Nachname", "Geburtsdatum", "Bemerkung"}, [4]string{"mrn", "last_name", "dob", "info"})
			grantee := oneOf(r, "analyst", "ada", "bi")
			t.Run(way, func(t *testing.T) {
				(&plainUsers{t, u.url, u.tokens}).playNewTable(name, headings, makers[way], grantee)
			})
		}
	}
}

var advisedStatement = regexp.MustCompile(`ALTER TABLE \w+ SET (SUBJECT \(\w+\) PER SOURCE|PROTECTED)`)

func (u *plainUsers) playNewTable(name string, headings [4]string, steps []tableMaker, grantee string) {
	file := secretResults(headings)
	fill := strings.NewReplacer("$t", name, "$file", file,
		"$p", headings[0], "$n", headings[1], "$b", headings[2], "$c", headings[3]).Replace
	u.sql("sam", fill("CREATE TABLE $t_base "+plantedColumns+" SUBJECT ($p) PER SOURCE"))
	for _, table := range []string{"_base", "_raw"} {
		u.must("sam", "PUT /v1/tables/"+name+table+"/load?source=H1&period=2025-01", file)
	}
	for _, step := range steps {
		u.must("sam", fill(step.request), fill(step.body))
	}

	wantNoSecret := func(when string) {
		for _, reader := range []string{"ada", "bi", "h2"} {
			for _, table := range []string{name, name + "_base", name + "_raw"} {
				if answer, _ := u.ask(reader, "SELECT * FROM "+table); plantedSecret.MatchString(answer) {
					u.t.Errorf("%s, %s reads in %s:\n%s", when, reader, table, answer)
				}
			}
		}
	}
	wantNoSecret("without a grant")
	u.sql("sue", "SELECT COUNT(*) FROM "+name)
	if answer, ok := u.ask("ada", "SELECT COUNT(*) FROM "+name); ok {
		u.t.Errorf("an analyst reads the table without a grant: %s", answer)
	}
	if answer := u.must("root", "GET /v1/tables/"+name+"/publication?cost=0", ""); !strings.Contains(answer, `"published":false`) {
		u.t.Errorf("the table is published: %s", answer)
	}
	isSetUp := strings.Contains(steps[0].request, "/sample")
	if answer, ok := u.try("h2", "PUT /v1/tables/"+name+"/load?source=H2&period=2025-01&dry_run=1", file); ok != isSetUp {
		u.t.Errorf("a hospital's load: %s", answer)
	}

	grant := "GRANT SELECT ON " + name + " TO " + grantee
	if refusal, ok := u.ask("root", grant); !ok {
		u.sql("sam", advisedStatement.FindString(refusal))
		u.sql("root", grant)
	}
	wantNoSecret("after a plain grant")
	reader := strings.Replace(grantee, "analyst", "ada", 1)
	if answer, _ := u.ask(reader, "SELECT * FROM "+name); !strings.Contains(answer, "46.25") {
		u.t.Errorf("the grant does not open the values: %s", answer)
	}
}
