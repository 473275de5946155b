package permissions_test

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/planner"
	"github.com/cockroachdb/datadriven"
)

// TestScripts runs testdata on openLabs. The command is a user's name, and each line of input a statement. The argument
// "past" reads the catalog as it was when the script began, and tz sets the time zone.
func TestScripts(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		db := openLabs(t)
		start := db.node.Catalog().Snapshot().Index()
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			var out strings.Builder
			for sql := range strings.SplitSeq(d.Input, "\n") {
				req := &planner.Request{SQL: sql, Params: map[string]any{"start": start}}
				d.MaybeScanArgs(t, "tz", &req.Zone)
				if d.HasArg("past") {
					req.At = start
				}

				text, _, err := db.query(db.as(d.Cmd), req)
				if err != nil {
					text = describe(err) + "\n"
				}
				out.WriteString(text)
			}
			return out.String()
		})
	})
}
