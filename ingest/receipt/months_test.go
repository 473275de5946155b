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

func TestColumnsDescribeAllMonths(t *testing.T) {
	month := func(nulls int64, least, greatest string) *receipt.Receipt {
		return &receipt.Receipt{Columns: []receipt.Column{{Name: "value", Nulls: nulls, Min: least, Max: greatest}}}
	}
	months := []*receipt.Receipt{month(1, "9.5", "1000.0"), month(4, "", ""), month(2, "126.0", "180.0")}
	if c := receipt.SumOfMonths(months).Columns[0]; c.Nulls != 7 || c.Min != "9.5" || c.Max != "1000.0" {
		t.Errorf("got %+v", c)
	}
	if c := months[2].Columns[0]; c.Nulls != 2 {
		t.Errorf("the latest month's own receipt has changed to %+v", c)
	}
}
