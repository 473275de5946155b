package scan

import (
	"bytes"
	"slices"

	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Not every merged segment stores _source and _period, so scans use no statistics on them. Each has some on _delivery,
// and the catalog says which deliveries can pass the predicate. A row group or page between whose bounds lies none of
// those is pruned.

// wantedDeliveries lists the deliveries of a segment that can pass the predicate.
type wantedDeliveries struct {
	ids    []schema.ID // sorted
	column int         // a requested column that is derived from the stored _delivery
}

// labelTest decides the conjuncts that read only _source, or only _period, once for each value.
type labelTest struct {
	scan     *tableScan
	column   int
	conds    []expr.Expr
	verdicts map[string]bool
}

func (s *tableScan) newLabelTest(id uint32) (t labelTest) {
	for _, c := range s.filter {
		if len(c.columns) == 1 && s.columns[c.columns[0]].id == id {
			t.conds, t.column = append(t.conds, c.expr), c.columns[0]
		}
	}
	if t.conds != nil {
		t.scan, t.verdicts = s, map[string]bool{}
	}
	return t
}

func (t *labelTest) mayPass(label string) bool {
	if t.conds == nil {
		return true
	}
	may, known := t.verdicts[label]
	if !known {
		value := schema.TextValue(label)
		bound := func(int) (schema.Bound, bool) { return schema.Bound{Min: value, Max: value, Exact: true}, true }
		may = !slices.ContainsFunc(t.conds, func(e expr.Expr) bool {
			return expr.Prune(e, t.scan.zone, bound, 1) == expr.None
		})
		t.verdicts[label] = may
	}
	return may
}

// wantedIn returns nil unless the predicate rules some deliveries out. In an index, every page has rows of nearly all.
func (s *tableScan) wantedIn(seg *schema.Segment) *wantedDeliveries {
	if len(seg.Parts) < 2 || seg.IsIndex || s.opt.NoPruning {
		return nil
	}
	source, period := s.newLabelTest(schema.VirtualSourceID), s.newLabelTest(schema.VirtualPeriodID)
	w := &wantedDeliveries{column: source.column}
	if period.conds != nil {
		w.column = period.column
	} else if source.conds == nil {
		return nil
	}

	inPeriod := false
	for i := range seg.Parts {
		p := &seg.Parts[i]
		if i == 0 || p.Period != seg.Parts[i-1].Period { // neighbors mostly share it
			inPeriod = period.mayPass(p.Period)
		}
		if p.Live && inPeriod && source.mayPass(p.Source) {
			w.ids = append(w.ids, p.StoredID())
		}
	}
	if len(w.ids) == len(seg.Parts) {
		return nil
	}
	slices.SortFunc(w.ids, compareIDs)
	return w
}

func compareIDs(a, b schema.ID) int { return bytes.Compare(a[:], b[:]) }

// noneWithin reports whether bounds of _delivery exclude all wanted deliveries. IDs sort like their texts.
func (w *wantedDeliveries) noneWithin(least, greatest schema.Value) bool {
	lo, loErr := schema.ParseID(least.S)
	hi, hiErr := schema.ParseID(greatest.S)
	if loErr != nil || hiErr != nil {
		return false
	}
	i, _ := slices.BinarySearchFunc(w.ids, lo, compareIDs)
	return i == len(w.ids) || compareIDs(w.ids[i], hi) > 0
}

func (f *segmentFile) groupMissesDeliveries(group int) bool {
	if f.wanted == nil {
		return false
	}
	st := f.Stats(group, f.Column(schema.VirtualDeliveryID))
	return f.wanted.noneWithin(st.Min, st.Max)
}

func (r *reader) pageMissesDeliveries() (bool, error) {
	w := r.unit.file.wanted
	if w == nil {
		return false, nil
	}
	st, err := r.sources[w.column].chunk.PageStats(r.page)
	return err == nil && w.noneWithin(st.Min, st.Max), err
}
