package main

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/storage/testtier"
)

// testLikeHTTP sends random statements over HTTP, as text and prepared, and expects the same values or errors.
func (n *mysqlNode) testLikeHTTP(t *testing.T) {
	statements := testtier.Size(t, 40, 200)
	c, random := n.connect(t, "root", ""), rand.New(rand.NewPCG(22, 1))
	failures := 0

	for range statements {
		text := randomStatement(random)
		var want struct {
			Columns []struct{ Type string }
			Rows    [][]any
			Detail  string
			MySQL   *api.MySQLCode
		}
		_, body := n.post(t, "/v1/sql?format=json", text+"30")
		decoder := json.NewDecoder(strings.NewReader(body))
		decoder.UseNumber()
		noError(t, decoder.Decode(&want))
		failures += min(len(want.Detail), 1)

		for limit, args := range map[string][]any{"30": nil, "?": {30}} {
			got, err := c.lines(text+limit, args...)
			if want.MySQL != nil {
				wantMySQLError(t, err, fmt.Sprintf("%d (%s)", want.MySQL.Errno, want.MySQL.SQLState))
			}
			if (err == nil) != (want.Detail == "") || !strings.Contains(fmt.Sprint(err), want.Detail) ||
				len(got) != len(want.Rows) {
				t.Fatalf("%s%s: got %q, %v; over HTTP %s", text, limit, got, err, body)
			}

			for i, row := range want.Rows {
				for j, cell := range strings.Split(got[i], "\t") {
					if !sameValue(want.Columns[j].Type, row[j], cell) {
						t.Fatalf("%s%s: got %q; over HTTP %v of %v", text, limit, got[i], row, want.Columns)
					}
				}
			}
		}
	}
	if failures < statements/20 || failures > statements*2/3 {
		t.Errorf("%d of %d statements failed; the test needs both outcomes", failures, statements)
	}
}

// sameValue compares a value from JSON with its MySQL spelling.
func sameValue(sqlType string, value any, cell string) bool {
	text := fmt.Sprint(value)
	switch {
	case value == nil:
		return cell == "NULL"
	case sqlType == "BOOLEAN":
		return cell == map[any]string{true: "1", false: "0"}[value]
	case sqlType == "DOUBLE":
		want, _ := strconv.ParseFloat(text, 64)
		got, err := strconv.ParseFloat(cell, 64)
		return err == nil && got == want
	case sqlType == "TIMESTAMP":
		at, err := time.Parse(time.RFC3339, text)
		return err == nil && cell == at.Format("2006-01-02 15:04:05.000000")
	case sqlType == "TIME":
		return strings.TrimSuffix(strings.TrimRight(cell, "0"), ".") == text
	}
	return cell == text
}

// randomStatement returns a query that ends with LIMIT.
func randomStatement(r *rand.Rand) string {
	pick := func(list ...string) string { return list[r.IntN(len(list))] }
	var expression func(depth int) string
	expression = func(depth int) string {
		if depth == 0 {
			return pick("id", "big", "amount", "taken", "born", "note", "NULL", "''", "-0.5", "1e300", "amount / 7",
				"amount * big", "SQRT(id)", "TIMEDIFF(TIMESTAMP '2025-01-04 00:00:00', taken)", "id % 2 = 0")
		}
		form := pick("(# + #)", "(# * #)", "(# < #)", "-(#)", "CONCAT(#, #)", "IF(id % 3 = 0, NULL, #)", "(# IS NULL)",
			"COALESCE(#, #)", "CAST(# AS CHAR)", "CAST(# AS DECIMAL(38,10))", "DATE(#)", "REPEAT(#, 40)",
			"(# - INTERVAL 99 YEAR)", pick("missing", "nothing(#)", "(# +)"))
		for strings.Contains(form, "#") {
			form = strings.Replace(form, "#", expression(r.IntN(depth)), 1)
		}
		return form
	}

	items := expression(r.IntN(3))
	for range r.IntN(9) {
		items += ", " + expression(0)
	}
	first := r.IntN(20_000)
	from := fmt.Sprintf(" FROM labs WHERE id BETWEEN %d AND %d ", first, first+r.IntN(40)-2)
	if r.IntN(4) == 0 {
		total := pick("MIN(", "MAX(", "COUNT(") + expression(r.IntN(2)) + "), SUM(big), AVG(amount)"
		return "SELECT note, " + total + from + "GROUP BY note ORDER BY note LIMIT "
	}
	return "SELECT " + items + from + "ORDER BY labs.id LIMIT "
}
