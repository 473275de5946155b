package check_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/check"
	"github.com/assaydb/assay/ingest/ingesttest"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/storage/schema"
)

// lines returns n lines. format gets a result's number, a patient's number and a digit that varies.
func lines(n int, format string) string {
	var all []string
	for i := range n {
		all = append(all, fmt.Sprintf(format, i, i+1, i%10))
	}
	return strings.Join(all, " ")
}

func TestBreaches(t *testing.T) {
	const usual = "%d,%06d,5.%d"
	for _, c := range []struct{ name, period, file, want string }{
		{"an ordinary month", "2025-02", lines(310, usual), ""},
		{"a third of a month", "2025-02", lines(100, usual), "rows"},
		{"another unit", "2025-02", lines(300, "%d,%06d,9%d.0"), "range"},
		{"lost zeros", "2025-02", lines(300, "%d,%d,5.%d"), "zeros"},
		{"no values", "2025-02", lines(300, "%[1]d,%06[2]d,"), "nulls"},
		{"a corrected month", "2025-01", lines(290, usual), ""},
		{"a month replaced by a part", "2025-01", lines(200, usual), "replaced_rows"},
	} {
		s := ingesttest.New(t)
		s.Send("2025-01", lines(300, usual))
		var got []string
		for _, d := range s.Send(c.period, c.file).Breaches() {
			got = append(got, d.Check)
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestReasonsToHold(t *testing.T) {
	r := &receipt.Receipt{Warnings: []string{`odd "cell"`}, Comparison: &receipt.Comparison{}}
	for _, name := range []string{"rows", "scale", "zeros"} {
		r.Comparison.Differences = append(r.Comparison.Differences, receipt.Difference{Check: name, Text: name})
	}
	for _, c := range []struct {
		checks    check.Checks
		protected bool
		want      string
	}{
		{check.Defaults(), true, ""},
		{check.Checks{OnBreach: "hold"}, false, "rows"},
		{check.Checks{OnBreach: "hold"}, true, "rows zeros"},
		{check.Checks{HoldWarnings: true}, false, `odd "..."`},
	} {
		table := &schema.Table{}
		table.Protected = c.protected
		if got := strings.Join(c.checks.ReasonsToHold(r, table), " "); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
