package sorting

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/operator/spill"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
)

// sortOp is an external merge sort. Each input worker is drained by its own goroutine into a sorter, which produces
// sorted runs; merging all runs gives the output. With a limit (top-N), a sorter retains only the rows that can still
// be among the first Offset+Limit.
type sortOp struct {
	rt     *operator.Runtime
	in     *operator.Pipe
	fields []batch.Field
	order  rowOrder
	limit  int64                                     // rows that a sorter must retain, or -1 for all
	ties   int                                       // WITH TIES: the number of leading keys that define a tie
	trim   func(b *batch.Batch, idx []int32) []int32 // selects the sorted rows to retain; nil retains all
	stats  *operator.Counters

	once    sync.Once
	err     error
	merged  operator.Operator
	sorters []*sorter
}

// maxTopN is the largest limit for which a sorter prunes. Beyond it, a full external sort is better.
const maxTopN = 1 << 20

// NewSort returns a single worker that emits the rows of in sorted, within the offset and limit of n.
func NewSort(r *operator.Runtime, n *fragment.Sort, in *operator.Pipe) (*operator.Pipe, error) {
	for _, k := range n.Keys {
		if k.Column < 0 || k.Column >= len(in.Fields) {
			return nil, operator.ColumnError("a sort key", k.Column, len(in.Fields))
		}
	}

	s := &sortOp{
		rt:     r,
		in:     in,
		fields: in.Fields,
		order:  newOrder(n.Keys, len(in.Fields)),
		limit:  -1,
		stats:  &operator.Counters{Name: "Sort", Inputs: []*operator.Counters{in.Stats}},
	}
	p := &operator.Pipe{Workers: []operator.Operator{s}, Fields: in.Fields, Stats: s.stats}
	if n.Limit < 0 && n.Offset == 0 {
		return p, nil
	}

	p.Workers[0] = operator.Truncate(s, n.Offset, n.Limit)
	if n.Ties > 0 {
		if n.Ties > len(n.Keys) || n.Offset != 0 || n.Limit < 0 {
			return nil, errs.New(errs.Invalid, "bad-fragment", "a sort with ties by %d of %d keys, limit %d, offset %d",
				n.Ties, len(n.Keys), n.Limit, n.Offset)
		}
		p.Workers[0] = &tiesOp{in: s, count: n.Limit, order: s.order[:n.Ties], stats: s.stats}
	}
	if n.Limit >= 0 && n.Offset+n.Limit <= maxTopN && !r.Env.Debug.NoTopN {
		s.limit = n.Offset + n.Limit
		s.ties = n.Ties
		s.trim = s.trimToLimit
		s.stats.Name = "TopN"
		s.stats.Detail = fmt.Sprintf("%d", s.limit)
	}
	return p, nil
}

func (s *sortOp) Next(ctx context.Context) (*batch.Batch, error) {
	s.once.Do(func() { s.err = s.prepare(ctx) })
	if s.err != nil || s.merged == nil {
		return nil, s.err
	}
	b, err := s.merged.Next(ctx)
	if b == nil && err == nil { // the operators above may still need the memory
		s.merged, s.sorters = nil, nil
		s.rt.Release(s.stats, s.stats.Reserved.Load())
	}
	return b, err
}

func (s *sortOp) prepare(ctx context.Context) error {
	s.sorters = make([]*sorter, len(s.in.Workers))
	if err := s.rt.Parallel(len(s.in.Workers), func(i int) error { return s.drain(ctx, i) }); err != nil {
		return err
	}
	var err error
	s.merged, err = s.mergeRuns(s.stats)
	return err
}

// mergeRuns sorts the rows still in memory and returns a merge of all runs.
func (s *sortOp) mergeRuns(stats *operator.Counters) (operator.Operator, error) {
	runs := make([][]operator.Operator, len(s.sorters))
	err := s.rt.Parallel(len(s.sorters), func(i int) (err error) {
		runs[i], err = s.sorters[i].finish()
		return err
	})
	if err != nil {
		return nil, err
	}
	return newMergeOp(slices.Concat(runs...), s.fields, s.order, s.rt.Env.Debug.BatchRows, stats), nil
}

func (s *sortOp) drain(ctx context.Context, i int) error {
	set := newSorter(s)
	s.sorters[i] = set
	for n := 1; ; n++ {
		b, err := s.in.Workers[i].Next(ctx)
		if b == nil || err != nil {
			return err
		}

		begin := time.Now()
		if err := set.add(b); err != nil {
			return err
		}
		if s.rt.Env.Debug.SpillAlways && n%4 == 0 {
			if err := set.spill(); err != nil {
				return err
			}
		}
		s.stats.Nanos.Add(int64(time.Since(begin)))
	}
}

// sorter holds the rows of one worker since its last spill.
type sorter struct {
	op       *sortOp
	cols     []*batch.Builder
	rows     int
	runs     []*spill.File
	frameBuf spill.Buffer
	reserved int64
	bound    *batch.Batch // top-N: the last row that is currently within the limit
	pruneAt  int          // row count that triggers the next prune
	sel      []int32
}

func newSorter(s *sortOp) *sorter {
	t := &sorter{op: s, pruneAt: int(max(2*s.limit, 0)) + pruneRows}
	t.reset()
	return t
}

func (t *sorter) reset() {
	t.rows, t.cols = 0, t.cols[:0]
	for _, f := range t.op.fields {
		t.cols = append(t.cols, batch.NewBuilder(f.Type, 0))
	}
}

// pruneRows is the minimum number of surplus rows that a top-N collects before it prunes.
const pruneRows = 4096

func (t *sorter) add(b *batch.Batch) error {
	sel := t.candidates(b)
	if sel != nil && len(sel) == 0 {
		return nil
	}

	n := b.NumSelected()
	if sel != nil {
		n = len(sel)
	}

	for i, c := range t.cols {
		c.Append(b.Cols[i], sel)
	}

	t.rows += n
	if t.op.trim != nil && t.rows >= t.pruneAt {
		t.prune()
		t.pruneAt = max(t.pruneAt, 2*t.rows)
	}
	return t.reserveOrSpill()
}

// candidates returns the selected rows that are within the bound. Nil means all rows of b.
func (t *sorter) candidates(b *batch.Batch) []int32 {
	if t.op.limit == 0 {
		return []int32{}
	}
	if t.bound == nil || t.op.rt.Env.Debug.NoPrefilter {
		return b.Sel
	}

	wayTopThreshold.Hit()
	t.sel = t.sel[:0]
	limit := t.op.order.prefix(t.bound, 0)
	for k := range b.NumSelected() {
		row := operator.RowAt(b, k)
		switch p := t.op.order.prefix(b, row); {
		case p > limit:
		case p < limit || t.op.withinBound(b, row, t.bound):
			t.sel = append(t.sel, int32(row))
		}
	}

	if t.sel == nil {
		t.sel = []int32{}
	}
	return t.sel
}

// sorted returns the buffered rows, sorted and trimmed.
func (t *sorter) sorted() *batch.Batch {
	b := &batch.Batch{Len: t.rows}
	for _, c := range t.cols {
		b.Cols = append(b.Cols, c.Finish())
	}

	idx := t.op.order.permutation(b)
	if t.op.trim != nil {
		idx = t.op.trim(b, idx)
	}

	out := &batch.Batch{Len: len(idx)}
	for _, c := range b.Cols {
		out.Cols = append(out.Cols, c.Gather(idx))
	}
	return out
}

// prune keeps the best rows and remembers the last of them as the bound.
func (t *sorter) prune() {
	b := t.sorted()
	t.reset()
	for i, c := range t.cols {
		c.Append(b.Cols[i], nil)
	}
	t.rows = b.Len
	if int64(b.Len) >= t.op.limit && t.op.limit > 0 {
		t.bound = &batch.Batch{Len: 1}
		for _, c := range b.Cols {
			t.bound.Cols = append(t.bound.Cols, c.Gather([]int32{int32(t.op.limit - 1)}))
		}
	}
}

// trimToLimit returns the rows within the limit, and their ties.
func (s *sortOp) trimToLimit(b *batch.Batch, idx []int32) []int32 {
	n := int(min(s.limit, int64(len(idx))))
	for s.ties > 0 && n > 0 && n < len(idx) && s.order[:s.ties].compare(b, int(idx[n-1]), b, int(idx[n])) == 0 {
		n++
	}
	return idx[:n]
}

// withinBound reports whether a row can still make the limit.
func (s *sortOp) withinBound(b *batch.Batch, row int, bound *batch.Batch) bool {
	if s.ties > 0 {
		return s.order[:s.ties].compare(b, row, bound, 0) <= 0
	}
	return s.order.compare(b, row, bound, 0) < 0
}

// reserveOrSpill reserves memory for the rows, their sort keys and the sorted copy.
func (t *sorter) reserveOrSpill() error {
	n := int64(keyedRowBytes * t.rows)
	for _, c := range t.cols {
		n += 2 * c.MemBytes()
	}

	want := (n + operator.ReserveStep - 1) / operator.ReserveStep * operator.ReserveStep
	if want <= t.reserved {
		return nil
	}
	if t.op.rt.Reserve(t.op.stats, want-t.reserved) {
		t.reserved = want
		return nil
	}
	return t.spill()
}

// spill writes the rows as a sorted run.
func (t *sorter) spill() error {
	waySortSpill.Hit()
	if t.rows == 0 {
		return nil
	}

	f, err := t.op.rt.Spill.Create("sort")
	if err != nil {
		return err
	}

	b := t.sorted()
	t.reset()
	size := frameRows(b, t.op.rt.Env.Debug.BatchRows)
	for lo := 0; lo < b.Len; lo += size {
		if err := t.op.rt.Err(); err != nil {
			return err
		}

		hi := min(b.Len, lo+size)
		part := &batch.Batch{Len: hi - lo}
		for _, c := range b.Cols {
			part.Cols = append(part.Cols, c.Slice(lo, hi))
		}

		n, err := f.Write(part, &t.frameBuf)
		if err != nil {
			return err
		}
		t.op.stats.SpilledBytes.Add(n)
	}

	t.op.stats.SpilledFiles.Add(1)
	t.runs = append(t.runs, f)
	t.op.rt.Release(t.op.stats, t.reserved)
	t.reserved = 0
	return nil
}

// frameRows returns the rows per frame of a sorted run: about 256 KiB, since a merge holds one frame of every run.
func frameRows(b *batch.Batch, maxRows int) int {
	rowBytes := b.MemBytes()/int64(max(b.Len, 1)) + 1
	return max(16, min(maxRows, int(256<<10/rowBytes)))
}

// finish returns a reader for each sorted run.
func (t *sorter) finish() ([]operator.Operator, error) {
	var out []operator.Operator
	for _, f := range t.runs {
		r, err := f.Rewind()
		if err != nil {
			return nil, err
		}
		out = append(out, operator.ReadSpill(r))
	}
	if t.rows > 0 {
		out = append(out, &singleBatchOp{b: t.sorted()})
	}
	return out, nil
}

// singleBatchOp emits one batch.
type singleBatchOp struct{ b *batch.Batch }

func (p *singleBatchOp) Next(context.Context) (*batch.Batch, error) {
	b := p.b
	p.b = nil
	return b, nil
}
