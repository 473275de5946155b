package scan

import (
	"context"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// reader reads row groups page by page. It splits each page into windows of at most batch.MaxRows rows, and narrows
// each window's selection in turn by live deliveries, predicate, join filters and TopN. Output columns are decoded only
// if rows remain.
type reader struct {
	scan     *tableScan
	counts   *counters
	programs []*expr.Program
	rest     []*expr.Program // rest[k] is the AND of step k and all later steps; compiled on demand
	order    filterOrder
	passed   []bool // per conjunct: statistics prove it for the current page
	env      *expr.Env
	sources  []*columnSource
	delivery *columnSource // _delivery; read only if the segment has dead deliveries
	err      error         // sticky

	unit        *workUnit
	page        int
	step        int  // 1, or -1 if the pages are read from last to first
	pageMatches bool // statistics prove that the whole page passes
	lo          int  // first row of the next window; -1 before beginPage

	undecided    []int // per conjunct: the latest pages of the row group on which statistics said nothing
	topUndecided int   // likewise for the bound of the TopN

	ctx context.Context // context of the current Next call

	preAgg preAggCursor
	folder runFolder
	demand demand

	// These concern remote segments (remote.go).
	isScout     bool
	isEmitting  bool        // rows of the current window have passed
	remotePages int         // that it has begun to read
	lastPassed  int         // the latest of those that had output
	unwatch     func() bool // see cancelReadsWithCall

	retried *workUnit // the row group that has used its one retry

	cols     []*batch.Vector
	live     []int32
	placed   []int32 // see selectByPosition
	liveness liveness
	out      batch.Batch
	gatherer gatherer
	top      topFilter

	joinFilters []*joinFilter
	marks       []markCursor // by step
}

// Reader returns an independent reader.
func (s *tableScan) Reader() Reader {
	s.queue.mu.Lock()
	s.queue.readers++
	s.queue.mu.Unlock()
	return s.newReader(&s.counts, s.req.Warnings)
}

func (s *tableScan) newReader(counts *counters, warnings *expr.Warnings) *reader {
	r := &reader{scan: s, counts: counts, cols: make([]*batch.Vector, len(s.columns)), live: []int32{}}
	r.demand.decoded, r.undecided = make([]int, len(s.columns)), make([]int, len(s.filter))
	for k, c := range s.columns {
		r.sources = append(r.sources, &columnSource{columnSpec: c, tested: s.isTested(k)})
	}

	for _, k := range s.req.Numbered {
		r.sources[k].allowNumbered = !s.filtersOnText(k) && s.top == nil
	}

	r.delivery = &columnSource{columnSpec: columnSpec{schema.VirtualDeliveryID, schema.TypeVarchar}}

	for _, k := range s.req.Keys {
		r.joinFilters = append(r.joinFilters, &joinFilter{KeyFilter: k, sel: []int32{}})
	}

	r.env = &expr.Env{
		Zone: s.zone, Stop: r.contextErr, Warnings: warnings,
		NoDictionary: s.opt.NoDictionary, NoKernels: s.opt.NoKernels, NoCommon: s.opt.NoCommon,
	}
	for i := range s.steps {
		p, err := expr.Compile(s.steps[i].expr, r.env)
		if err != nil {
			r.err = err
			break
		}
		r.programs = append(r.programs, p)
	}

	r.marks = make([]markCursor, len(s.steps))
	r.rest, r.order, r.passed = make([]*expr.Program, len(s.steps)), newFilterOrder(s.steps),
		make([]bool, len(s.filter))
	return r
}

// contextErr lets long-running expressions notice cancellation.
func (r *reader) contextErr() error {
	if r.ctx == nil {
		return nil
	}
	return r.ctx.Err()
}

// Next returns the next batch with at least one row, nil at the end.
func (r *reader) Next(ctx context.Context) (*batch.Batch, error) {
	if r.err != nil {
		return nil, r.err
	}
	r.ctx = ctx
	b, err := r.next(ctx)
	r.flushBytesRead()
	if r.unwatch != nil {
		if !r.unwatch() {
			err = ctx.Err() // the reads only know that they were canceled
		}
		r.unwatch = nil
	}
	if err != nil {
		r.err = err
		return nil, err
	}
	return b, nil
}

func (r *reader) next(ctx context.Context) (*batch.Batch, error) {
	for {
		if r.unit == nil {
			if ok, err := r.beginRowGroup(ctx); !ok {
				return nil, err
			}
		}
		if err := ctx.Err(); err != nil {
			return nil, err
		}

		b, err := r.nextFromRowGroup()
		if err != nil {
			if err := r.retry(ctx, err); err != nil {
				return nil, err
			}
			continue
		}
		if b != nil {
			return b, nil
		}
		r.scan.queue.done(r.unit)
		r.unit = nil
	}
}

// nextFromPages returns the next batch of ordinary rows, or nil at the end of the row group.
func (r *reader) nextFromPages() (*batch.Batch, error) {
	for ; r.unit.pages.contains(r.page); r.page, r.lo = r.page+r.step, -1 {
		if err := r.ctx.Err(); err != nil {
			return nil, err
		}
		if b, err := r.nextFromPage(); b != nil || err != nil {
			return b, err
		}
	}
	return nil, nil
}

// beginRowGroup advances to the next row group. It returns false if there is none.
func (r *reader) beginRowGroup(ctx context.Context) (bool, error) {
	u, err := r.scan.queue.pop(ctx)
	for u != nil && err == nil && (r.scan.groupBeyondTopN(u) || r.scan.groupMissesKeys(u)) {
		if u.pages[0] == 0 {
			r.scan.counts.groupsPruned.Add(1)
		}
		r.scan.queue.done(u)
		u, err = r.scan.queue.pop(ctx)
	}

	if u == nil || err != nil {
		return false, err
	}
	r.enterRowGroup(u)
	return true, nil
}

func (r *reader) enterRowGroup(u *workUnit) {
	r.unit, r.lo, r.topUndecided = u, -1, 0
	clear(r.undecided)
	r.preAgg.state = emitUndecided
	r.resetSources()
	r.page, r.step = r.firstPage()
	r.order.beginRowGroup()
}

func (r *reader) resetSources() {
	for _, c := range r.sources {
		c.reset(r.unit, r.scan.opt)
	}
	r.chooseStandIns()
	for _, k := range r.unit.requested {
		r.sources[k].requested = pageRange{0, r.unit.file.Pages(r.unit.group)}
	}
	if r.unit.file.anyRetired {
		r.delivery.reset(r.unit, r.scan.opt)
		if r.unit.file.seg.IsIndex { // it stores the IDs that its parts have, so thousands need no translation
			r.delivery.parts, r.liveness.from = nil, nil
		}
	}
}

// nextFromPage returns the next batch of the current page, nil when the page is done.
func (r *reader) nextFromPage() (*batch.Batch, error) {
	rows := r.pageRows()
	if r.lo < 0 {
		read, err := r.beginPage(rows)
		if err != nil || !read {
			return nil, err
		}
		if r.unit.stretch != nil {
			r.remotePages++
			r.scan.remote.pages.Add(1)
		}
		if r.scan.opt.NoLateColumns {
			if err := r.decodeColumns(); err != nil {
				return nil, err
			}
		}
	}

	for r.lo < rows {
		lo, hi := r.lo, min(r.lo+batch.MaxRows, rows)
		r.lo = hi
		b, err := r.readWindow(lo, hi)
		if err != nil {
			r.lo = lo
			return nil, err
		}
		if b != nil {
			return r.foldRuns(b), nil
		}
	}
	return nil, nil
}

func (r *reader) pageRows() int {
	f := r.unit.file
	return int(min(int64(f.PageRows()), f.RowGroupRows(r.unit.group)-int64(r.page)*int64(f.PageRows())))
}

// decodeColumns decodes all columns of the page.
func (r *reader) decodeColumns() error {
	for k, c := range r.sources {
		r.expectPage(k)
		if err := c.decodePage(r.page); err != nil {
			return err
		}
	}
	return nil
}

// readWindow returns the qualifying rows among [lo, hi) of the page, or nil if there are none.
func (r *reader) readWindow(lo, hi int) (*batch.Batch, error) {
	r.isEmitting = false
	sel, err := r.selectRows(lo, hi)
	if err != nil || sel != nil && len(sel) == 0 {
		return nil, err
	}
	r.isEmitting = true
	if r.lastPassed != r.remotePages {
		r.lastPassed = r.remotePages
		r.scan.remote.passed.Add(1)
	}
	return r.emit(lo, hi, sel)
}

// selectRows applies all tests to rows [lo, hi) of the page. nil selects them all.
func (r *reader) selectRows(lo, hi int) ([]int32, error) {
	clear(r.cols)
	sel, err := r.selectLive(lo, hi)
	if err != nil {
		return nil, err
	}

	sel = r.selectByPosition(lo, hi, sel)
	r.refreshTopN()
	if sel, err = r.applyHints(r.top.early, lo, hi, sel); err != nil {
		return nil, err
	}
	if !r.pageMatches {
		if sel, err = r.filter(lo, hi, sel); err != nil {
			return nil, err
		}
	}

	if sel, err = r.applyJoinFilters(lo, hi, sel); err != nil {
		return nil, err
	}
	return r.applyHints(r.top.late, lo, hi, sel)
}

func (r *reader) materialize(k, lo, hi int) error {
	if r.cols[k] != nil {
		return nil
	}
	r.expectPage(k)
	if err := r.sources[k].decodePage(r.page); err != nil {
		return err
	}
	r.cols[k] = r.sources[k].window(lo, hi, r.firstRow())
	return nil
}

// firstRow is the page's first row within the segment.
func (r *reader) firstRow() int64 {
	return r.unit.firstRow + int64(r.page)*int64(r.unit.file.PageRows())
}

// emit builds the output batch. If fewer than half of the rows remain, they are copied so that operators see dense
// batches; otherwise they stay in place under a selection vector.
func (r *reader) emit(lo, hi int, sel []int32) (*batch.Batch, error) {
	if sel != nil && 2*len(sel) < hi-lo {
		cols, err := r.gather(lo, hi, sel)
		if err != nil {
			return nil, err
		}
		r.out = batch.Batch{Cols: cols, Len: len(sel)}
		return &r.out, nil
	}

	n := r.scan.req.Output
	for k := range n {
		if err := r.materialize(k, lo, hi); err != nil {
			return nil, err
		}
	}
	if len(sel) == hi-lo {
		sel = nil
	}
	r.out = batch.Batch{Cols: r.cols[:n], Len: hi - lo, Sel: sel}
	return &r.out, nil
}

// flushBytesRead adds the bytes read since the last call to the scan's counters.
func (r *reader) flushBytesRead() {
	n := r.delivery.chunk.TakeBytesRead()
	for _, c := range r.sources {
		n += c.chunk.TakeBytesRead()
	}
	r.scan.counts.bytes.Add(n)
}
