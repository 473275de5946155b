package sqlparse_test

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/planner/sqlparse"
)

func TestShapeHasNoLiterals(t *testing.T) {
	for _, literal := range []string{
		"77", "-7.7e7", ".77", "0x77", "x'77'", "N'77'", "_utf8'77'", `"77"`, `'a''77'`, `'a\' b77'`, "DATE '1977-07-07'",
		"1 /* a77 */", "1 -- a77", "1 # a77", "1 --a77", "'a77", "$$a77$$", "1 /*! + 77 */",
		"'" + strings.Repeat("a77 ", 5000) + "'",
	} {
		const start = "SELECT COUNT(*) FROM t WHERE t.a <="
		got := sqlparse.Shape(start+" "+literal, sqlparse.Options{DashComments: true}, func(string) bool { return true })
		if !strings.HasPrefix(got, start) || strings.Contains(got, "7") {
			t.Errorf("%.20s: %.80s", literal, got)
		}
	}
}

func TestStoredStatementHasNoAliasWithADigit(t *testing.T) {
	got := sqlparse.WithoutLiterals("INSERT INTO t (hba1c, total) SELECT hba1c, SUM(p = 'P1') AS P1, 2 AS total FROM u")
	if want := "INSERT INTO t (hba1c, total) SELECT hba1c, SUM(p = ?) AS ?, ? AS total FROM u"; got != want {
		t.Errorf("got %s", got)
	}
}

func TestAliasesOutlastASecondParse(t *testing.T) {
	for _, start := range []string{"CREATE MATERIALIZED VIEW m AS", "SET STATEMENT max_statement_time = 1 FOR"} {
		if _, needs, err := sqlparse.ParseNeeds(start+" SELECT 1 AS P1", sqlparse.Options{}); !needs.IsAlias("p1") {
			t.Errorf("%s: %q, %v", start, needs.Aliases, err)
		}
	}
}
