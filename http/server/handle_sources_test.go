package server_test

import (
	"archive/zip"
	"fmt"
	"io"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/ingest/coverage"
)

func expectWarning(t *testing.T, a response, part string) {
	t.Helper()
	if got := strings.Join(a.header.Values(api.WarningHeader), "\n"); !strings.Contains(got, part) ||
		part == "" && got != "" {
		t.Errorf("the warnings are %q, want %q", got, part)
	}
}

func TestImportSources(t *testing.T) {
	c := newConsortium(t, setup{})
	steward := c.as("steward")
	const german = "Liste der Kliniken\r\n\r\nK\xfcrzel;Klinik;E-Mail;Telefon;Erster Monat;Betten\r\n" +
		"007;Sankt J\xfcrgen;lab@j.test;+43 1 234;03/2025;410\r\n007;;it@j.test;;;\r\nH1;=1+1;;;Jan 2024;\r\n"
	steward.expect("POST /v1/sources?dry_run=1&encoding=latin1 "+german, 200, `"added":2`)
	steward.expect("GET /v1/sources/007", 404, "unknown-source")
	steward.expect("POST /v1/sources?encoding=latin1 "+german, 200, "Betten")

	// A file without a column leaves that alone.
	steward.expect("POST /v1/sources Hospital code\tLast period\n007\t2026-Q2\n7\t\n", 200, "nearly equals")
	want := api.Source{
		Code: "007", Name: "Sankt Jürgen", Contacts: []string{"lab@j.test", "+43 1 234", "it@j.test"},
		FirstPeriod: "2025-03", LastPeriod: "2026-Q2",
	}
	if got := bodyAs[api.Source](t, steward.expect("GET /v1/sources/007", 200, "")); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v", got)
	}

	exported := steward.expect("GET /v1/sources.csv", 200, `"H1","'=1+1"`).body
	steward.expect("POST /v1/sources "+exported, 200, `"added":0,"changed":0,"unchanged":3`)
	steward.expect("POST /v1/sources code\nA\nB\n", 200, `"added":2`)

	for file, why := range map[string]string{
		"code,name\nX,One\nX,Two\n":            "line 3",
		"code,first\nX,2025-01\nY,soon\n":      "line 3",
		"code,first,last\nX,2025-05,2025-04\n": "before its first",
		"code,name\nX,One\n,Two\n":             "is empty",
		"H1,One\nH2,Two\n":                     "none of the columns",
	} {
		steward.expect("POST /v1/sources "+file, 422, why)
	}
	steward.expect("GET /v1/sources/X", 404, "")
	if body := c.as("analyst").expect("GET /v1/sources.csv", 200, "Jürgen").body; strings.Contains(body, "@") {
		t.Errorf("an analyst gets contacts: %s", body)
	}
}

func TestCodesAreQuestioned(t *testing.T) {
	c := newConsortium(t, setup{})
	admin, load := c.as("file"), "PUT /v1/tables/labs/load?period=2025-01&source="
	expectWarning(t, admin.expect(`POST /v1/users {"name":"a","attributes":{"source":"h 01"}}`, 201, ""), "")
	if a := admin.expect(load+"h1 "+labHeader+"x,a,1\n", 201, ""); strings.Contains(a.body, "list of hospitals") {
		t.Errorf("there is no list, but %s", a.body)
	}

	admin.expect("PUT /v1/sources/H1 {}", 409, "twin-source")
	admin.expect("POST /v1/sources?dry_run=1 code\nX1\nx1\n", 409, "twin-source")
	admin.expect(`PUT /v1/sources/H1 {"distinct_from":["h1"]}`, 200, "")
	admin.expect("PUT /v1/sources/H1 {}", 200, "distinct_from")
	admin.expect("POST /v1/sources code,name\nH1,One\n", 200, "")
	admin.expect("GET /v1/sources/H1", 200, "distinct_from")
	expectWarning(t, admin.expect("PUT /v1/sources/H01 {}", 200, ""), "nearly equals")
	admin.expect("DELETE /v1/sources/H01", 204, "")
	admin.expect(load+"H-01 "+labHeader+"x,b,1\n", 201, `did you mean \"H1\"?`)
	admin.expect(load+"H9 "+labHeader+"x,c,1\n", 201, "is not on the list of hospitals")
	expectWarning(t, admin.expect(`POST /v1/users {"name":"b","attributes":{"source":"h 01"}}`, 201, ""), `mean "H1"`)
	expectWarning(t, admin.expect(`PATCH /v1/users/b {"attributes":{"Source":"h1"}}`, 200, ""), `mean "H1"`)
	expectWarning(t, admin.expect(`PATCH /v1/users/b {"attributes":{"source":"H1"}}`, 200, ""), "")
	expectWarning(t, admin.expect("PUT /v1/tables/labs/expectations "+expectations, 200, ""), `"H2" is not on the list`)
}

func TestGrid(t *testing.T) {
	c := newConsortium(t, setup{})
	now := time.Now().UTC()
	month := func(ago int) string {
		return time.Date(now.Year(), now.Month()-time.Month(ago), 1, 0, 0, 0, 0, time.UTC).Format("2006-01")
	}
	c.administer(
		fmt.Sprintf("POST /v1/sources code,name,mail,first,last\nH1,One,a@h1.test,,\nH2,Two,@SUM(A1),,\n"+
			"H3,New,,%s,\nH4,Gone,,,%s\n", month(3), month(14)),
		fmt.Sprintf(`PUT /v1/tables/labs/expectations {"all_sources":true,"periods":{"from":%q,"to":%q},"due_day":1}`,
			month(15), month(2)))
	row := func(name string) string { return "H1," + name + ",1\n" }
	c.deliver("h1", "H1", month(5), row("a"))
	c.administer(holdOtherSizes)
	large := c.deliver("h1", "H1", month(4), strings.Repeat(row("b"), 300)+"H1,too,many,fields\n")
	c.administer("POST /v1/deliveries/" + large + "/approve")
	c.deliver("h1", "H1", month(3), row("c"))
	c.deliver("h2", "H2", month(15), "H2,d,1\n")

	var got []string
	for _, r := range bodyAs[coverage.Grid](t, c.as("steward").expect("GET /v1/tables/labs/grid", 200, "")).Rows {
		got = append(got, fmt.Sprint(r.Name, " ", r.Cells, " ", r.SilentMonths))
	}
	want := []string{"One mmmmmmmmmm17hm 1", "Two 1mmmmmmmmmmmmm 13", "New ............mm 2", "Gone mm............ 0"}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %q\nwant %q", got, want)
	}

	silent := c.as("steward").expect("GET /v1/tables/labs/grid.csv?silent_months=12", 200,
		fmt.Sprintf(`"H2","Two","'@SUM(A1)",%q,"13","13","1","0","0","0","loaded late","missing"`, month(15)))
	own := c.as("h1").expect("GET /v1/tables/labs/grid.csv", 200, "loaded late with_rejects unusual")
	read := c.as("analyst").expect("GET /v1/tables/labs/grid.csv?search=ONE&state=unusual", 200, `"H1","One",""`)
	one := c.as("steward").expect("GET /v1/tables/labs/grid.csv?source=H2", 200, `"H2","Two"`)
	for _, a := range []response{silent, own, read, one} {
		if strings.Count(a.body, "\n") != 2 {
			t.Errorf("want one hospital: %s", a.body)
		}
	}
	c.as("h1").expect("GET /v1/tables/labs/grid?source=H2", 200, `"periods":[],"sources":[]`)
	ownPeriods := fmt.Sprintf(`{"period":%q},{"period":%q}]`, month(5), month(4))
	c.as("h1").expect("GET /v1/tables/labs/periods", 200, "["+ownPeriods)
	c.as("steward").expect("GET /v1/tables/labs/periods", 200, fmt.Sprintf(`[{"period":%q},%s`, month(15), ownPeriods))
	c.as("h1").expect("GET /v1/tables/labs/senders", 200, `[{"source":"H1"}]`)
	c.as("steward").expect("GET /v1/tables/labs/grid?state=odd", 400, "bad-parameter")
}

func TestIncompleteOverHTTP(t *testing.T) {
	c := newConsortium(t, setup{})
	c.deliver("h1", "H1", "2025-01", "H1,a,1\n")
	c.deliver("h1", "H1", "2025-02", "H1,b,1\n")
	c.deliver("h2", "H2", "2025-01", "H2,c,1\n")
	const sql = "SELECT COUNT(*) AS n FROM labs WHERE _period LIKE '2%'"

	expectWarning(t, c.as("analyst").expect("POST /v1/sql?format=csv "+sql, 200, "3"), "incomplete: 1 of 2 hospitals")
	expectWarning(t, c.as("analyst").expect("POST /v1/sql?format=csv&complete_only=true "+sql, 200, "2"),
		"complete-only")

	book := c.as("analyst").expect("POST /v1/sql?format=xlsx "+sql, 200, "").body
	archive, err := zip.NewReader(strings.NewReader(book), int64(len(book)))
	if err != nil {
		t.Fatal(err)
	}
	sheet, err := archive.Open("xl/worksheets/sheet2.xml")
	if err != nil {
		t.Fatal(err)
	}
	if text, _ := io.ReadAll(sheet); !strings.Contains(string(text), "1 of 2 hospitals") {
		t.Errorf("the sheet of warnings: %s", text)
	}
	c.as("file").expect("PUT /v1/tables/again/load?sheet=Warnings "+book, 201, `"accepted":1`)

	c.as("steward").expect(fmt.Sprintf(`PUT /v1/endpoints/n {"sql":%q,"run_as":"owner"}`, sql), 201, "")
	c.administer("POST /v1/sql GRANT EXECUTE ON ENDPOINT n TO h1")
	a := c.as("h1").expect("GET /v1/q/n.csv?complete_only=1", 200, "3")
	expectWarning(t, a, "incomplete: some of the deliveries")
	if strings.Contains(fmt.Sprint(a.header.Values(api.WarningHeader)), "H2") {
		t.Errorf("H1 learns of H2: %v", a.header)
	}
}

func TestInvitation(t *testing.T) {
	c := newConsortium(t, setup{})
	invite := func(body string) string {
		link := bodyAs[api.Link](t, c.as("administrator").expect("POST /v1/users/h1/invitation "+body, 201, ""))
		_, code, _ := strings.Cut(link.URL, "/signin#invitation=")
		return code
	}
	accept := func(code, password string, status int, part string) {
		t.Helper()
		c.as("").expect(fmt.Sprintf(`POST /v1/auth/invitation {"code":%q,"password":%q}`, code, password), status, part)
	}
	const password = "a phrase for the laboratory"

	accept(invite(`{"valid_for":"1ns"}`), password, 403, "bad-link")
	c.as("administrator").expect(`POST /v1/users/h1/invitation {"valid_for":"9999h"}`, 400, "30 days")
	replaced, code := invite(""), invite("")
	accept(replaced, password, 403, "bad-link")
	accept(code+"x", password, 403, "bad-link")
	accept(code, "", 200, `"user":"h1"`)
	accept(code, "short", 400, "bad-password")
	c.as("", "Authorization", "Bearer "+code).expect("GET /v1/me", 401, "")
	c.as("").expect(fmt.Sprintf(`POST /v1/auth/login {"link":%q}`, code), 401, "")

	stored := c.log.String()
	for _, body := range c.parts.Catalog.Snapshot().Records("invitation").Prefix("") {
		stored += body
	}
	if secret := code[strings.LastIndex(code, "_")+1:]; strings.Contains(stored, secret) {
		t.Error("the log or the catalog has the secret")
	}

	c.administer(`PATCH /v1/users/h1 {"disabled":true}`)
	accept(code, password, 401, "")
	c.administer(`PATCH /v1/users/h1 {"disabled":false}`)
	accept(code, password, 200, `"user":"h1"`)
	accept(code, password+" again", 403, "bad-link")
	c.as("").expect(fmt.Sprintf(`POST /v1/auth/login {"user":"h1","password":%q}`, password), 201, "")
	c.administer(`PATCH /v1/users/h1 {"password":""}`)
	accept(code, password, 403, "bad-link")
}
