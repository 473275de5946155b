package server_test

import "testing"

func TestReferenceTables(t *testing.T) {
	c := newConsortium(t, setup{})
	steward, h1 := c.as("steward"), c.as("h1")
	const sql, file = "POST /v1/sql?format=csv ", " code,name\nGLU,Glucose\n"
	c.administer(
		sql+"CREATE REFERENCE TABLE declared (code TEXT, name TEXT) ORDER BY (code)",
		sql+"create reference table if not exists lower (code text, name text)",
		sql+"CREATE /*!999990 REFERENCE */ TABLE dumped (code TEXT, name TEXT)",
		sql+"CREATE TABLE reference (code TEXT, name TEXT)", sql+"ALTER TABLE assay.reference SET REFERENCE;",
		`PUT /v1/tables/defined {"reference":true,"columns":[{"name":"code","type":"TEXT"},{"name":"name","type":"TEXT"}]}`,
		"PUT /v1/tables/loaded/load?reference=1&mode=replace code,name\nK,Potassium\n")

	for _, name := range []string{"declared", "lower", "dumped", "reference", "defined", "loaded"} {
		table := "/v1/tables/" + name
		steward.expect("GET "+table, 200, `"reference":true`)
		steward.expect(sql+"SHOW CREATE TABLE "+name, 200, "CREATE REFERENCE TABLE")
		steward.expect("PUT "+table+"/load?mode=replace"+file, 201, `"warnings":[]`)
		steward.expect("GET "+table, 200, `"rows":1,`)
		c.administer(sql + "GRANT SELECT ON " + name + " TO hospital")
		h1.expect("PUT "+table+"/load?source=H1"+file, 403, "reference table")
	}

	steward.expect("PUT /v1/tables/loaded/expectations {}", 409, "reference-table")
	c.administer(sql+"ALTER TABLE loaded UNSET REFERENCE", `PUT /v1/tables/defined {"reference":false}`)
	for _, name := range []string{"loaded", "defined"} {
		h1.expect("PUT /v1/tables/"+name+"/load?source=H1"+file, 201, "")
		steward.expect("PUT /v1/tables/"+name+"/load?mode=replace"+file, 400, "no-slot")
		steward.expect("PUT /v1/tables/"+name+"/load?reference=1"+file, 409, "SET REFERENCE")
	}
}

func TestNewVersionReplacesTheWholeList(t *testing.T) {
	c := newConsortium(t, setup{})
	steward := c.as("steward")
	const sql, load = "POST /v1/sql?format=csv ", "PUT /v1/tables/list/load"
	expectSum := func(sum string) {
		t.Helper()
		steward.expect(sql+"SELECT CONCAT('[', SUM(n), ']') FROM list", 200, "["+sum+"]")
	}
	c.administer(load+"?source=H1&period=2025-01 n\n1\n", sql+"ALTER TABLE list SET REFERENCE",
		load+"?mode=append n\n10\n")

	steward.expect(load+" n\n100\n", 201, "send it again with mode=replace")
	id := c.locationID(steward.expect(load+"?mode=replace n\n100\n", 201, ""))
	steward.expect(load+"?mode=replace n\n100\n", 200, `"duplicate":true`)
	expectSum("100")
	steward.expect("POST /v1/deliveries/"+id+"/revert", 200, "")
	expectSum("111")

	steward.expect(load+"?mode=replace n\n1000\n", 201, "")
	expectSum("1000")
	c.administer(load + "?mode=replace n\n7\n")
	steward.expect(load+"?mode=replace n\n1000\n", 409, "force=1")
	steward.expect(load+"?mode=replace&force=1 n\n1000\n", 201, "")
	expectSum("1000")
}
