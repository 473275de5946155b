package ingest_test

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/storage/errs"
)

func parsedWith(o dialect.Options) func(*ingest.Request) {
	return func(q *ingest.Request) { q.Options.Options = o }
}

func TestOptionsThatChangeNothing(t *testing.T) {
	const file = "id,ward,dose\n1,NA,2.5\n2,ICU,3.5\n"
	r := newRig(t, 0)
	first := r.mustLoad("doses", file, parsedWith(dialect.Options{Header: "true"}))
	again := func(list ...dialect.Options) {
		t.Helper()
		for _, o := range list {
			if got := r.mustLoad("doses", file, parsedWith(o)); !got.Duplicate || got.DeliveryID != first.DeliveryID {
				t.Errorf("%+v made another delivery", o)
			}
		}
	}
	again([]dialect.Options{{}, {Delimiter: ","}, {Quote: "none"}, {Charset: "latin-1"}, {Null: []string{"?"}}}...)
	r.mustLoad("doses", "id,ward,dose,unit\n3,ER,1.125,mg\n") // widens a column and adds one
	again([]dialect.Options{{}, {Skip: "0", Trailer: "0", Decimal: "."}}...)

	other := r.mustLoad("doses", file, parsedWith(dialect.Options{Null: []string{"NA"}}))
	if other.Duplicate || !strings.Contains(strings.Join(other.Warnings, " "), first.DeliveryID.String()) {
		t.Errorf("other rows of the same bytes: duplicate %t, warnings %q", other.Duplicate, other.Warnings)
	}

	r.mustLoad("doses", file, slot("H1", "2025-01"))
	r.mustLoad("doses", file+"4,ER,1\n", slot("H1", "2025-01"))
	_, err := r.load("doses", file, slot("H1", "2025-01"), parsedWith(dialect.Options{Delimiter: ","}))
	wantCode(t, err, errs.Conflict, "superseded")
}

func TestCorrectedDateFormatIsNoDuplicate(t *testing.T) {
	r := newRig(t, 0)
	for _, format := range []string{"%d/%m/%Y", "%m/%d/%Y"} {
		with := parsedWith(dialect.Options{DateFormat: format})
		if r.mustLoad("visits", "id,day\n1,03/04/2025\n2,04/03/2025\n", slot("H1", "2025"), with).Duplicate {
			t.Errorf("%s is taken for a duplicate", format)
		}
	}
}

func TestEmptyLinesOfOneColumnAreNull(t *testing.T) {
	for file, want := range map[string][2]int64{ // rows and NULLs
		"v\n\n1\n\n2\n\n":                        {5, 3},
		"\nv\r\na\r\n\r\n\"\"\r\n":               {3, 1},
		"v\n\n":                                  {1, 1},
		"v\n" + strings.Repeat("7\n\n", 400_000): {800_000, 400_000},
	} {
		got := newRig(t, 0).mustLoad("t", file)
		if [2]int64{got.Accepted, got.Columns[0].Nulls} != want || len(got.Warnings) == 0 {
			t.Errorf("%.30q: %d rows, %d NULL, warnings %q", file, got.Accepted, got.Columns[0].Nulls, got.Warnings)
		}
	}
}
