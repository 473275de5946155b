package receipt_test

import (
	"testing"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/supersede"
)

func TestAMonthThatCameBeforeHasNoNewResults(t *testing.T) {
	january := &receipt.Receipt{Results: &receipt.Results{Counts: supersede.Counts{New: 3, Amended: 2, Repeated: 1}}}
	february := &receipt.Receipt{Results: &receipt.Results{Counts: supersede.Counts{New: 1, Unchanged: 3}}}
	expect := func(want supersede.Counts) {
		t.Helper()
		if got := receipt.SumOfMonths([]*receipt.Receipt{january, february}).Results.Counts; got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}

	january.Duplicate = true
	expect(supersede.Counts{New: 1, Unchanged: 8, Repeated: 1})

	february.Duplicate = true // the receipt is then that of the first time, as for any duplicate
	expect(supersede.Counts{New: 4, Unchanged: 3, Amended: 2, Repeated: 1})
}
