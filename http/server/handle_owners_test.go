package server_test

import "testing"

func TestSavingKeepsTheOwnersRights(t *testing.T) {
	t.Parallel()
	c := newConsortium(t, setup{})
	c.deliver("h1", "H1", "2025-01", "H1,Adler,2\n")
	const body = ` {"run_as":"owner","sql":"SELECT * FROM labs","description":`
	c.as("partial").expect("PUT /v1/endpoints/e"+body+`"tpyo"}`, 201, "")
	c.administer("POST /v1/sql GRANT EXECUTE ON ENDPOINT e TO nobody")
	before := c.as("nobody").expect("GET /v1/q/e.csv", 200, "H1").body

	admin := c.as("administrator")
	admin.expect("PUT /v1/endpoints/e"+body+`"typo","owner":"the-administrator"}`, 200, `"owner":"partial"`)
	if after := c.try("nobody", "GET /v1/q/e.csv").body; after != before {
		t.Errorf("callers got %q, and now get %q", before, after)
	}
	admin.expect(`PUT /v1/endpoints/e {"run_as":"owner","sql":"SELECT patient FROM labs"}`, 403, "rights of the owner")

	c.as("steward").expect("PUT /v1/endpoints/f?owner=the-administrator"+body+`""}`, 403, "")
	c.as("steward").expect("POST /v1/sql?owner=the-administrator CREATE VIEW v AS SELECT 1 n", 403, "")
	admin.expect("POST /v1/sql?owner=partial SELECT * FROM labs", 400, "bad-parameter")
	admin.expect("PUT /v1/endpoints/e?owner=the-steward"+body+`""}`, 200, `"owner":"the-steward"`)
	c.as("nobody").expect("GET /v1/q/e.csv", 200, "Adler")
}
