package reject

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/dialect"
)

// The error column of a download names its line, and comes off again whatever the record holds.
func FuzzLabel(f *testing.F) {
	f.Add(uint32(3), `a "b", c\`, `"open,1`)
	f.Add(uint32(1), "", `line 7: x`)
	f.Fuzz(func(t *testing.T, line uint32, column, raw string) {
		r := Record{Line: int64(line), Column: column, Reason: "bad; very"}
		for _, d := range []*dialect.Dialect{
			{Delimiter: ","},
			{Delimiter: ";", Quote: `"`, Escape: `"`},
			{Delimiter: ",", Quote: `"`, Escape: `\`},
			{Format: "jsonl"},
		} {
			sent, want := r.asObject(`{"a":`+raw), `{ "a":`+strings.TrimSpace("." + raw)[1:]
			if d.Format == "" {
				sent, want = d.QuoteField(r.errorCell())+d.Delimiter+raw, raw
			}
			origin := Origin{Dialect: d, Labeled: true}
			if got := origin.text(&Record{Raw: sent}); got != want || labelOf([]byte(sent), d) != r.Line {
				t.Errorf("%q became %q", sent, got)
			}
		}
	})
}
