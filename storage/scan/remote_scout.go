package scan

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/prefetch"
	"github.com/assaydb/assay/storage/priority"
)

// scout goes through a stretch as a reader would, to list the bytes that readers will need. It returns no rows, counts
// nothing and raises no warnings. It leaves every error to the reader that gets there.
type scout struct {
	*reader
	stretch *stretch
}

func (s *tableScan) newScout(st *stretch) scout {
	r := s.newReader(new(counters), nil)
	r.isScout, r.ctx = true, st.ctx
	return scout{r, st}
}

// visit enters a row group of the stretch, and reports whether readers will.
func (s scout) visit(i int) bool {
	u := s.stretch.units[i]
	u.view = u.view.Uncounted()
	if s.err != nil || s.ctx.Err() != nil || s.scan.groupBeyondTopN(&u) || s.scan.groupMissesKeys(&u) {
		return false
	}
	s.enterRowGroup(&u)
	s.preAgg.state = emitRows
	clear(s.passed)
	return true
}

// visitPage enters a page, and reports whether statistics leave it to be read.
func (s scout) visitPage(page int) bool {
	s.page = page
	read, _ := s.beginPage(s.pageRows())
	return read
}

// firstRound reads nothing. It leaves the pages whose output depends on a test in stretch.untested.
func (s scout) firstRound() (ranges []prefetch.Range) {
	demand := &s.scan.remote
	presumesOutput := s.scan.opt.NoLateColumns ||
		s.scan.top == nil && mostPagesPass(demand.pages.Load(), demand.passed.Load())
	onlyFilters := s.scan.top == nil && len(s.joinFilters) == 0

	s.stretch.untested = make([][]int, len(s.stretch.units))
	for i := range s.stretch.units {
		if !s.visit(i) {
			continue
		}
		if needed, isPreAggregated := s.preAggregationRanges(); isPreAggregated {
			ranges = append(ranges, needed...)
			continue
		}
		for page := s.unit.pages[0]; page < s.unit.pages[1]; page++ {
			if !s.visitPage(page) {
				continue
			}
			ranges = s.appendTestedRanges(ranges)
			if presumesOutput || s.pageMatches && onlyFilters {
				ranges = s.appendOutputRanges(ranges)
			} else {
				s.stretch.untested[i] = append(s.stretch.untested[i], page)
			}
		}
	}
	return ranges
}

// preAggregationRanges foresees chooseEmitMode. It returns false if the row group will be read row by row.
func (s scout) preAggregationRanges() ([]prefetch.Range, bool) {
	if s.unit.asRows {
		return nil, false
	}
	if s.totals() != nil {
		return nil, true
	}
	if _, byValue := s.planValues(); !byValue {
		return nil, false
	}
	if k := s.preAgg.varying; k >= 0 && s.sources[k].stored {
		return s.sources[k].chunk.HistogramRanges(s.scan.preAgg.counted)
	}
	return nil, true
}

// secondRound waits for the first, and tests its pages until it is clear that most of them pass.
func (s scout) secondRound() (ranges []prefetch.Range) {
	var tested, passed int64
	for i, pages := range s.stretch.untested {
		if len(pages) == 0 || !s.visit(i) {
			continue
		}
		for _, page := range pages {
			if !s.visitPage(page) {
				continue
			}
			if !mostPagesPass(tested, passed) {
				passes, err := s.anyRowPasses()
				if err != nil {
					return ranges
				}
				if tested++; !passes {
					continue
				}
				passed++
			}
			ranges = s.appendOutputRanges(ranges)
		}
	}
	return ranges
}

func (s scout) anyRowPasses() (bool, error) {
	priority.Of(s.ctx).Yield()
	for lo, rows := 0, s.pageRows(); lo < rows; lo += batch.MaxRows {
		if sel, err := s.selectRows(lo, min(lo+batch.MaxRows, rows)); sel == nil || len(sel) > 0 || err != nil {
			return true, err
		}
	}
	return false, nil
}

// appendTestedRanges appends what selectRows may read of the current page.
func (r *reader) appendTestedRanges(ranges []prefetch.Range) []prefetch.Range {
	if r.unit.file.anyRetired {
		ranges = r.delivery.appendRanges(ranges, r.page)
	}
	for i, step := range r.scan.steps {
		if r.pageMatches || r.provenByStats(i) || r.knowsHiddenRows(i) {
			continue
		}
		for _, k := range step.columns {
			ranges = r.sources[k].appendRanges(ranges, r.page)
		}
	}
	for k, c := range r.sources {
		isKey := slices.ContainsFunc(r.joinFilters, func(f *joinFilter) bool { return f.Column == k })
		if isKey || r.scan.ordersTopN(k) || r.scan.opt.NoLateColumns {
			ranges = c.appendRanges(ranges, r.page)
		}
	}
	return ranges
}

// knowsHiddenRows reports whether a step hides opt-outs, and earlier scans have marked those of the current page.
func (r *reader) knowsHiddenRows(step int) bool {
	if m := r.scan.steps[step].marked; m == nil || !m.hidesOptOuts() || !r.openMarks(step) {
		return false
	}
	cursor := &r.marks[step]
	for lo := 0; lo < r.pageRows(); lo += batch.MaxRows {
		if _, known := cursor.store.Marks(cursor.key, r.firstRow()+int64(lo)); !known {
			return false
		}
	}
	return true
}

func (r *reader) appendOutputRanges(ranges []prefetch.Range) []prefetch.Range {
	for _, c := range r.sources[:r.scan.req.Output] {
		ranges = c.appendRanges(ranges, r.page)
	}
	return ranges
}
