package access_test

import (
	"testing"

	"github.com/assaydb/assay/raft/access"
)

func TestHidesBy(t *testing.T) {
	const list = "(SELECT `p` FROM `lists`.`l` WHERE `p` IS NOT NULL)"
	for using, want := range map[string]bool{
		"p IN " + list:                                    false,
		"p NOT IN " + list:                                true,
		"NOT (a = 'and' AND p IN " + list + ")":           true,
		"NOT (s, p) IN " + list:                           true,
		"p NOT IN (SELECT p FROM other) AND p IN " + list: false,
		"a NOT LIKE 'x' AND p IN " + list:                 false,
		"NOT EXISTS (SELECT 1 FROM l WHERE l.p = t.p)":    true,
		"(p IN " + list + ") IS NOT TRUE":                 true,
		"IF(p IN " + list + ", 0, 1)":                     true,
	} {
		if got := (&access.RowPolicy{Using: using}).HidesBy(access.Read{Table: access.Ref{Name: "lists.l"}}); got != want {
			t.Errorf("%s: got %t", using, got)
		}
	}
}
