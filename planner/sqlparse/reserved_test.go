package sqlparse_test

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	vt "vitess.io/vitess/go/vt/sqlparser"
)

// keywords lists the words that the grammar knows.
func keywords() []string {
	var out []string
	for id := vt.LEX_ERROR; id < vt.LEX_ERROR+2000; id++ {
		if w := vt.KeywordString(id); w != "" && !strings.Contains(w, " ") {
			out = append(out, w)
		}
	}
	return out
}

// TestReservedNames checks that nearly every keyword can name a column or table without quotes.
func TestReservedNames(t *testing.T) {
	alone := " null true false unknown default current_date current_time current_timestamp current_user localtime " +
		"localtimestamp utc_date utc_time utc_timestamp " +
		" from as join select with values distinct distinctrow all case not binary interval exists dual "
	words := keywords()
	if len(words) < 300 {
		t.Fatalf("%d keywords", len(words))
	}

	for _, w := range words {
		if strings.Contains(alone, " "+strings.ToLower(w)+" ") {
			continue
		}
		for _, sql := range []string{
			"SELECT W, t.W, SUM(W) AS W FROM t WHERE W = 1 AND 2 < W GROUP BY W ORDER BY W, a DESC",
			"SELECT W + 1 FROM W JOIN u ON u.a = W.a",
		} {
			sql = strings.ReplaceAll(sql, "W", w)
			sql = strings.NewReplacer(w+"HERE", "WHERE").Replace(sql)
			stmt, err := sqlparse.Parse(sql)
			if err != nil {
				t.Errorf("%s: %v", sql, err)
				break
			}
			if q := stmt.(*sqlparse.Select); !strings.Contains(strings.ToLower(dump(q)), strings.ToLower(w)) {
				t.Errorf("%s: %s", sql, dump(q))
			}
		}
	}
}

// TestFunctionNames checks that every function can be called.
func TestFunctionNames(t *testing.T) {
	var names []string
	for _, f := range expr.Functions() {
		names = append(names, f.Name)
	}

	for _, f := range aggregate.Functions() {
		names = append(append(names, f.Name), f.Aliases...)
	}

	for _, name := range names {
		if strings.ContainsAny(name, " <>=+-*/%&|^~!") || name == "between" || name == "div" || name == "like" ||
			name == "regexp" {
			continue
		}

		ok := false
		for _, args := range []string{
			"()", "(a)", "(a, b)", "(a, b, c)", "(a, b, c, d)", "(YEAR FROM a)", "(a, INTERVAL 1 DAY)", "(DAY, a, b)",
		} {
			_, err := sqlparse.Parse("SELECT " + name + args)
			ok = ok || err == nil
		}

		if !ok {
			t.Errorf("%s cannot be called", name)
		}
	}
}
