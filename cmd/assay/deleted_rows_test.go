package main

import (
	"path/filepath"
	"regexp"
	"testing"
)

func TestTextReceiptOfDeletedRows(t *testing.T) {
	t.Parallel()
	const load, file = "/v1/tables/t/load?format=table", "k,n\na,1\nb,2\n"
	n := start(t, filepath.Join(t.TempDir(), "data"))
	for _, step := range [][3]string{
		{load, file, "^loaded 2 rows"},
		{"/v1/sql", "DELETE FROM t WHERE n = 1", ""},
		{load + "&force=1", file, "^not loaded again: 1 row deleted since, 1 left.*still gone"},
		{"/v1/sql", "DELETE FROM t", ""},
		{load, file, "2 rows deleted since, 0 left.*force=1 and mode=append"},
		{load + "&force=1&mode=append", file, "^loaded 2 rows"},
		{load, file, "^already there: 2 rows"},
	} {
		status, text := send(t, "POST", n.url+step[0], step[1])
		if status >= 300 || !regexp.MustCompile("(?s)"+step[2]).MatchString(text) {
			t.Fatalf("%q: %d %s", step, status, text)
		}
	}
}
