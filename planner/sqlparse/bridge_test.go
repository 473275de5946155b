package sqlparse_test

import (
	"fmt"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
)

// TestBridge pins the trees for syntax from other engines.
func TestBridge(t *testing.T) {
	datadriven.Walk(t, "testdata/bridge", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(_ *testing.T, d *datadriven.TestData) string {
			stmt, err := sqlparse.ParseWith(d.Input, sqlparse.Options{AnsiQuotes: d.HasArg("ansi")})
			if err != nil {
				return describe(d.Input, err)
			}
			return dump(stmt) + "\n"
		})
	})
}

// describe formats an error with its position.
func describe(sql string, err error) string {
	e := errs.As(err)
	out := "error"
	if e.SQL != nil {
		out = fmt.Sprintf("error at %d %q",
			e.SQL.Column, sql[min(e.SQL.Offset, len(sql)):min(len(sql), e.SQL.Offset+e.SQL.Length)])
	}
	return out + ": " + e.Detail + "\nhint: " + e.Hint + "\n"
}
