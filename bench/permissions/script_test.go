package permissions_test

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/assaydb/assay/planner"
)

// TestScripts runs testdata on openLabs. The command is a user's name, and each line of input a statement. The argument
// "past" reads the catalog as it was when the script began, and tz sets the time zone. "written" hides new IDs.
func TestScripts(t *testing.T) {
	newID := regexp.MustCompile(`[0-9a-f-]{32,}`)
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		db := openLabs(t)
		start := time.Now().UTC()
		params := map[string]any{"start": start.Format("2006-01-02 15:04:05.999999")}
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			var out strings.Builder
			for sql := range strings.SplitSeq(d.Input, "\n") {
				req := &planner.Request{SQL: sql, Params: params}
				d.MaybeScanArgs(t, "tz", &req.Zone)
				if d.HasArg("past") {
					req.AtTime = start
				}

				text, _, err := db.query(db.as(d.Cmd), req)
				if err != nil {
					text = describe(err) + "\n"
				}
				if d.HasArg("written") {
					text = newID.ReplaceAllString(text, "ID")
				}
				out.WriteString(text)
			}
			return out.String()
		})
	})
}
