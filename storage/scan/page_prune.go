package scan

import (
	"cmp"

	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// beginPage tests the page's statistics against the predicate, TopN and join filters, and reports whether the page must
// be read.
func (r *reader) beginPage(rows int) (bool, error) {
	s := r.scan
	r.counts.pages.Add(1)
	r.demand.pages++
	verdict := matchAll
	clear(r.passed)
	var err error
	if !s.wantsAnyOf(r.firstRow(), int64(rows)) {
		verdict = matchNone
	} else if !r.unit.allMatch {
		verdict, err = r.matchPage(rows)
	}
	if err == nil && verdict != matchNone && s.top != nil {
		verdict, err = r.matchTopN(rows, verdict)
	}

	miss := false
	if err == nil && verdict != matchNone {
		miss, err = r.pageMissesKeys(rows)
	}
	if err == nil && verdict == matchSome && !miss {
		miss, err = r.pageMissesDeliveries()
	}
	if err != nil {
		return false, err
	}
	if verdict == matchNone || miss {
		wayPagePruned.Hit()
		r.counts.pagesPruned.Add(1)
		return false, nil
	}

	r.counts.rows.Add(int64(rows))
	wayPagePasses.HitIf(verdict == matchAll && !r.unit.allMatch)
	r.lo, r.pageMatches = 0, verdict == matchAll
	return true, nil
}

// maxUndecided is the number of pages in a row after which a condition that computes something is not tested on the
// rest of the row group. Bounding a computation can take half as long as running it on the page.
const maxUndecided = 3

func (r *reader) matchPage(rows int) (_ match, failed error) {
	bound := func(k int) (schema.Bound, bool) {
		b, ok, err := r.pageBound(k, rows)
		failed = cmp.Or(failed, err)
		return b, ok
	}
	verdict := r.scan.matchConjuncts(func(i int) expr.Verdict {
		cond := r.scan.filter[i].expr
		if r.undecided[i] >= maxUndecided && !comparesColumns(cond) {
			return expr.Some
		}
		v := expr.Prune(cond, r.scan.zone, bound, int64(rows))
		if r.undecided[i]++; v != expr.Some {
			r.undecided[i] = 0
		}
		r.passed[i] = v == expr.All && !r.scan.opt.NoFilterOrder
		return v
	})
	return verdict, failed
}

// pageBound returns the bounds of requested column k in the current page.
func (r *reader) pageBound(k, rows int) (b schema.Bound, ok bool, err error) {
	b, ok = r.scan.bound(r.unit.file, k, int64(rows), func(int) (boundStats, bool) {
		var st segment.PageStats
		st, err = r.sources[k].chunk.PageStats(r.page)
		return boundStats{st.Min, st.Max, st.Nulls, false, st.NaN}, err == nil
	})
	return b, ok, err
}

// firstPage returns where to begin in the row group, and the direction. A TopN begins at the end if that looks better.
// Attached files cannot be read backwards cheaply.
func (r *reader) firstPage() (page, step int) {
	last := r.unit.file.Pages(r.unit.group) - 1
	if r.scan.top == nil || r.unit.file.seg.Location != "" || last == 0 {
		return r.unit.pages[0], 1
	}

	order := r.scan.readingOrder(2, func(end, k int) (schema.Bound, bool) {
		r.page = end * last
		b, ok, _ := r.pageBound(k, r.pageRows()) // beginPage reports the error
		return b, ok
	})
	if order[0] == 0 {
		return 0, 1
	}
	wayTopBackwards.Hit()
	return last, -1
}

// matchTopN downgrades verdict to matchNone if the whole page is beyond the bound of the TopN.
func (r *reader) matchTopN(rows int, verdict match) (_ match, err error) {
	if cond := r.scan.top.bound.Load(); cond == nil || r.topUndecided >= maxUndecided && !comparesColumns(*cond) {
		return verdict, nil
	}

	r.topUndecided++
	if r.scan.beyondTopN(r.unit.file, r.firstRow(), int64(rows), func(k int) (schema.Bound, bool) {
		b, ok, failed := r.pageBound(k, rows)
		err = cmp.Or(err, failed)
		return b, ok
	}) {
		wayTopPages.Hit()
		verdict, r.topUndecided = matchNone, 0
	}
	return verdict, err
}
