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
