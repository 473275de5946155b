package scan_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/storagetest"
	"github.com/assaydb/assay/storage/subject"
)

// twoHospitals have sent the same results, whose pages are far larger than the page cache.
type twoHospitals struct {
	*testing.T
	store    *storage.Store
	table    *schema.Table
	results  []storagetest.LabResult
	segments map[string][]schema.Segment
}

func (h twoHospitals) must(err error) {
	h.Helper()
	if err != nil {
		h.Fatal(err)
	}
}

func newTwoHospitals(t *testing.T) twoHospitals {
	h := twoHospitals{T: t, results: storagetest.LabMonth(60_000), segments: map[string][]schema.Segment{}}
	table, rows := storagetest.LabTable(h.results, false)
	store, err := storage.Open(storage.Config{Dir: t.TempDir(), PageCacheBytes: 128 << 10, RowGroupRows: 25_000})
	h.must(err)
	h.table, h.store = table, store

	for _, source := range []string{"H1", "H2"} {
		draft, err := store.Begin(t.Context(), schema.NewID(), table, storage.DraftOptions{Source: source})
		h.must(err)
		h.must(draft.Write(t.Context(), nil, storagetest.Source(rows)))
		sealed, err := draft.Seal(t.Context())
		h.must(err)
		h.segments[source] = sealed.Segments
	}
	return h
}

// count counts the rows of a source that a set does not hide, as a reader's COUNT(*) does.
func (h twoHospitals) count(source string, set subject.Set) scan.Stats {
	listed := &expr.Call{Name: expr.IsListed, Typ: schema.TypeBoolean, Operands: []expr.Expr{
		&expr.Column{Index: 1, Typ: schema.TypeVarchar}, &expr.Column{Index: 2, Typ: schema.TypeVarchar},
		&expr.Literal{Value: schema.TextValue(string(set))},
	}}
	s, err := h.store.Scan(h.Context(), &scan.Request{
		Table: h.table, Segments: h.segments[source], Output: 1,
		Columns:        []uint32{schema.RowWeightID, h.table.Subject.Column, schema.VirtualSourceID},
		Filter:         &expr.Logic{Op: expr.Not, Operands: []expr.Expr{listed}},
		PreAggregation: scan.PreAggregation{ByValue: true},
	})
	h.must(err)
	defer s.Close()

	var got, want int64
	for r := s.Reader(); ; {
		b, err := r.Next(h.Context())
		h.must(err)
		if b == nil {
			break
		}
		b = b.Compact()
		for row := range b.Len {
			got += b.Cols[0].Int64(row)
		}
	}
	for _, r := range h.results {
		if !set.Has([]byte(source), fmt.Appendf(nil, "P%08d", r.Patient)) {
			want++
		}
	}
	if got != want {
		h.Errorf("%s shows %d rows, want %d", source, got, want)
	}
	return s.Stats()
}

func TestHiddenRowsAreFoundOnceForEachStateOfTheirSource(t *testing.T) {
	h := newTwoHospitals(t)
	var optOuts subject.SetBuilder
	for i, step := range []struct{ source, readAgain string }{
		{"H1", "H1 H2"}, {"H1", "H1"}, {"H2", "H2"}, {"H3", ""}, {"", "H1 H2"},
	} {
		optOuts.Add(step.source, fmt.Sprintf("P%08d", h.results[9000*i].Patient))
		set := optOuts.Set()
		for _, source := range []string{"H1", "H2"} {
			if read := h.count(source, set).BytesScanned > 0; read != strings.Contains(step.readAgain, source) {
				t.Errorf("after an opt-out at %q, the patients of %s are read: %t", step.source, source, read)
			}
		}
		for source := range h.segments {
			if again := h.count(source, set); again.BytesScanned+again.RowsScanned > 0 {
				t.Errorf("a second count of %s has read %+v", source, again)
			}
		}
	}
}
