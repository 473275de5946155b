package server_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/assaydb/assay/planner/encode"
	"github.com/assaydb/assay/raft/saved"
)

func TestSavedQueriesAreBoundedAndListedForTheirOwner(t *testing.T) {
	c := newConsortium(t, setup{})
	analyst, steward := c.as("analyst"), c.as("steward")
	const link, chart = `POST /v1/saved {"sql":"SELECT 1"}`, `POST /v1/saved {"sql":"SELECT 2","title":"two"}`

	oldest := "GET /v1/saved/" + bodyAs[saved.Query](t, analyst.expect(link, 201, "")).ID
	for range saved.MaxPerOwner {
		steward.expect(oldest, 200, "SELECT 1")
		analyst.expect(link, 201, "")
		analyst.expect(chart, 201, "")
	}
	steward.expect(oldest, 404, "unknown-saved-query")
	analyst.expect(chart, 422, "too-many-saved-queries")
	analyst.expect("GET /v1/saved", 200, "two")

	steward.expect("GET /v1/saved", 200, `"items":[]`)
	steward.expect(`POST /v1/saved {"sql":" "}`, 400, "empty-statement")
	steward.expect(fmt.Sprintf(`POST /v1/saved {"sql":%q}`, strings.Repeat("x", saved.MaxBytes)), 413, "too-large")
}

func TestUnitsOfHiddenColumnsAreHidden(t *testing.T) {
	c := newConsortium(t, setup{})
	steward := c.as("steward")
	steward.expect(`PUT /v1/tables/labs/units {"nothing":"g"}`, 422, "unknown-column")
	steward.expect(`PUT /v1/tables/labs/units {"crp":"mg/l","patient":"ID"}`, 200, "")

	c.administer("POST /v1/sql GRANT SELECT (crp) ON labs TO nobody")
	c.as("nobody").expect("GET /v1/tables/labs/units", 200, `{"crp":"mg/l"}`)
}

func TestStoredResultWindow(t *testing.T) {
	c := newConsortium(t, setup{})
	c.administer("PUT /v1/tables/many/load " + numbers(20_000))
	at := "GET /v1/queries/" + c.runQuery("analyst", "SELECT * FROM many") + "/results"
	c.as("analyst").expect(at+"?limit=1", 400, "format=arrow")

	for window, want := range map[string]int{"limit=0": 0, "offset=7&limit=17000": 17_000, "offset=19998": 2} {
		rows, err := encode.ReadArrow(strings.NewReader(c.try("analyst", at+"?format=arrow&"+window).body))
		if err != nil {
			t.Fatal(err)
		}

		got := 0
		for b, _ := rows.Next(t.Context()); b != nil; b, _ = rows.Next(t.Context()) {
			got += b.Len
		}
		if rows.Close(); got != want {
			t.Errorf("%s: %d rows, want %d", window, got, want)
		}
	}
}
