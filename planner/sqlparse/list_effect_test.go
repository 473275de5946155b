package sqlparse_test

import (
	"testing"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
)

func TestListEffect(t *testing.T) {
	const list = "(SELECT `p` FROM `lists`.`l` WHERE `p` IS NOT NULL)"
	for want, conditions := range map[access.ListEffect][]string{
		{Admits: true}: {
			"p IN " + list, "p = ANY " + list, "NOT (p NOT IN " + list + ")", "a NOT LIKE 'x' AND p IN " + list,
			"p NOT IN (SELECT p FROM other) AND p IN " + list, "p NOT IN (SELECT p FROM assay.l) OR p IN " + list,
			"IF(a, 1, 0) AND p IN (SELECT TRIM(p) FROM L JOIN other USING (p) WHERE u = CURRENT_USER)",
			"p NOT IN (SELECT p FROM other WHERE p NOT IN " + list + ")",
		},
		{Hides: true}: {
			"p NOT IN " + list, "NOT (a = 'and' AND p IN " + list + ")", "NOT (s, p) IN " + list, "p <> ALL " + list,
			"NOT EXISTS (SELECT 1 FROM l WHERE l.p = t.p)", "p NOT IN (SELECT p FROM other UNION SELECT p FROM l)",
		},
		{Hides: true, Admits: true}: {
			"(p IN " + list + ") IS NOT TRUE", "IF(p IN " + list + ", 0, 1)", "(p IN " + list + ") <> TRUE",
			"taken < COALESCE((SELECT MIN(since) FROM l WHERE l.p = t.p), '9999-12-31')",
			"p IN " + list + " AND q NOT IN " + list, "p IN (SELECT MAX(p) FROM l)",
			"p IN (SELECT p FROM (SELECT p FROM l LIMIT 1) x)", "p IN (SELECT p FROM l GROUP BY p HAVING SUM(1) = 1)",
			"p IN (SELECT o.p FROM l RIGHT JOIN other o ON l.p = o.p WHERE l.p IS NULL)",
			"p IN (WITH x AS " + list + " SELECT p FROM other WHERE p NOT IN (SELECT p FROM x))", "no SQL (",
		},
	} {
		for _, using := range conditions {
			p := &access.RowPolicy{Table: access.Ref{Name: "lists.t"}, Using: using}
			if got := sqlparse.ListEffect(p, access.Read{Table: access.Ref{Name: "lists.l"}}); got != want {
				t.Errorf("%s: got %+v", using, got)
			}
		}
	}
}
