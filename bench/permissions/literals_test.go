package permissions_test

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/assaydb/assay/planner"
)

func TestStatementsStoreNoLiterals(t *testing.T) {
	dir := t.TempDir()
	db := openAt(t, dir, "none")
	db.load("t", "H1", "n,s\n1,a\n2,b\n")
	db.must("CREATE USER ana")
	for _, sql := range []string{
		"INSERT INTO t SELECT * FROM t WHERE s <> 'canary'", "UPDATE t SET n = n + 1 WHERE s <> 'canary'",
		"DELETE FROM t WHERE s IN ('a', 'canary')",
	} {
		run := func(text string) (string, error) {
			out, _, err := db.query(db.as("token"), &planner.Request{SQL: text, Key: sql[:6]})
			return out, err
		}
		for _, repeated := range []bool{false, true} {
			if out, err := run(sql); err != nil || strings.Contains(out, "repeated") != repeated {
				t.Errorf("%s: %s, %v", sql, out, err)
			}
		}
		_, err := run(strings.Replace(sql, "canary", "b", 1))
		if err == nil || !strings.Contains(describe(err), "idempotency-key-reused") {
			t.Errorf("%s with another literal: %v", sql, err)
		}
	}
	db.must("CREATE TABLE c AS SELECT * FROM t WHERE s <> 'canary'")

	err := filepath.WalkDir(dir, func(name string, _ fs.DirEntry, _ error) error {
		if content, _ := os.ReadFile(name); bytes.Contains(content, []byte("canary")) {
			t.Errorf("%s holds a literal", name)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
