package extsort

import (
	"bytes"
	"cmp"
	"slices"
	"sort"

	"github.com/assaydb/assay/ingest/spread"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// merge is a k-way merge of runs. Ties go to the earlier run, which keeps the sort stable.
type merge struct {
	cfg     Config
	dicts   []*batch.Dictionary // merged, per column
	ranks   [][]uint64          // per key column: rank of each dictionary entry
	cursors []*cursor
	heap    []*cursor

	// The memory of blocks is reused once their rows have been gathered.
	passed [][]*batch.Vector // by their cursors, during the current output batch
	spent  [][]*batch.Vector
}

// cursor is a position in one run's current block.
type cursor struct {
	order int
	src   blockSource
	dicts []*batch.Dictionary
	maps  [][]int32       // per column: translation to merged codes, if needed
	block []*batch.Vector // as src has returned it
	cols  []*batch.Vector // in the merged encodings
	keys  [][]uint64      // per key column: normalized keys, or nil to compare values
	ends  []uint32        // textEnds of cols
	rows  int
	row   int
	part  int // index among the blocks of the current output batch
}

// blockSource yields sorted blocks. An empty block marks the end. A block may reuse the memory of spent.
type blockSource interface {
	block(spent []*batch.Vector) (cols []*batch.Vector, rows int, err error)
}

// newMerge merges the runs and then last, which may be nil.
func newMerge(cfg Config, runs []*run, last *memoryRun) (*merge, error) {
	m := &merge{cfg: cfg, dicts: make([]*batch.Dictionary, len(cfg.Types)), ranks: make([][]uint64, len(cfg.Keys))}
	for _, r := range runs {
		src, err := r.open(cfg.Types)
		if err != nil {
			return nil, err
		}
		m.add(src, r.dicts)
	}

	if last != nil {
		m.add(last, last.dicts)
	}

	for j, t := range cfg.Types {
		m.mergeColumnDictionaries(j, t)
	}

	for k, j := range cfg.Keys {
		if m.dicts[j] != nil {
			m.ranks[k] = ranks(m.dicts[j])
		}
	}

	for _, h := range m.cursors {
		if err := m.load(h); err != nil {
			return nil, err
		}
		if h.rows > 0 {
			m.heap = append(m.heap, h)
		}
	}
	sort.Slice(m.heap, func(a, b int) bool { return m.less(m.heap[a], m.heap[b]) }) // a sorted slice is a heap
	return m, nil
}

func (m *merge) add(src blockSource, dicts []*batch.Dictionary) {
	m.cursors = append(m.cursors, &cursor{
		order: len(m.cursors),
		src:   src,
		dicts: dicts,
		maps:  make([][]int32, len(m.cfg.Types)),
		keys:  make([][]uint64, len(m.cfg.Keys)),
	})
}

// mergeColumnDictionaries keeps a column encoded if it is encoded in every run.
func (m *merge) mergeColumnDictionaries(j int, t schema.Type) {
	dicts := make([]*batch.Dictionary, len(m.cursors))
	for i, h := range m.cursors {
		if dicts[i] = h.dicts[j]; dicts[i] == nil {
			return
		}
	}

	united, maps := mergeDictionaries(t, dicts)
	m.dicts[j] = united
	for i, h := range m.cursors {
		if maps != nil {
			h.maps[j] = maps[i]
		}
	}
}

// load reads a run's next block; rows is 0 at its end.
func (m *merge) load(h *cursor) error {
	var spent []*batch.Vector
	if last := len(m.spent) - 1; last >= 0 {
		spent, m.spent = m.spent[last], slices.Delete(m.spent, last, last+1)
	}
	block, rows, err := h.src.block(spent)
	if err != nil {
		return err
	}
	if _, isShared := h.src.(*memoryRun); h.block != nil && !isShared { // whose blocks are parts of one array
		m.passed = append(m.passed, h.block)
	}
	h.block = block

	cols := slices.Clone(block)
	h.cols, h.rows, h.row, h.part = cols, rows, 0, -1
	for j, v := range cols {
		switch {
		case m.dicts[j] == nil:
			cols[j] = v.Flatten()
		case h.maps[j] != nil:
			v.Dict = m.dicts[j]
			recode(v.Codes, h.maps[j])
		}
	}

	h.ends = textEnds(cols)
	for k, j := range m.cfg.Keys {
		if rows == 0 {
			break
		}
		if v := cols[j]; v.Enc == batch.Dict || v.Type.Class() == schema.ClassInt64 ||
			v.Type.Class() == schema.ClassFloat64 {
			h.keys[k] = resize(h.keys[k], rows)
			normalizeKeys(h.keys[k], v, m.ranks[k])
		}
	}
	return nil
}

// recode translates codes in place.
func recode(codes, to []int32) {
	for i, code := range codes {
		codes[i] = to[code]
	}
}

func (m *merge) less(a, b *cursor) bool {
	for k, j := range m.cfg.Keys {
		if c := m.compare(a, b, k, j); c != 0 {
			return c < 0
		}
	}
	return a.order < b.order
}

func (m *merge) compare(a, b *cursor, k, j int) int {
	x, y := a.cols[j], b.cols[j]
	if x.Valid != nil || y.Valid != nil {
		xn, yn := x.Valid != nil && x.Valid[a.row] == 0, y.Valid != nil && y.Valid[b.row] == 0
		switch {
		case xn && yn:
			return 0
		case xn:
			return -1
		case yn:
			return 1
		}
	}

	switch {
	case a.keys[k] != nil:
		return cmp.Compare(a.keys[k][a.row], b.keys[k][b.row])
	case x.Type.Class() == schema.ClassInt128:
		return x.W[a.row].Cmp(y.W[b.row])
	}
	return bytes.Compare(x.Data[x.Off[a.row]:x.Off[a.row+1]], y.Data[y.Off[b.row]:y.Off[b.row+1]])
}

// siftDown restores the heap after its top cursor has advanced.
func (m *merge) siftDown() {
	for i := 0; ; {
		least := i
		for _, c := range [2]int{2*i + 1, 2*i + 2} {
			if c < len(m.heap) && m.less(m.heap[c], m.heap[least]) {
				least = c
			}
		}
		if least == i {
			return
		}
		m.heap[i], m.heap[least] = m.heap[least], m.heap[i]
		i = least
	}
}

func (m *merge) next() (*batch.Batch, error) {
	var found selection
	var parts [][]*batch.Vector
	for _, h := range m.cursors {
		h.part = -1
	}

	most, bytes := rowsOfBatch(len(m.cfg.Types)), 0
	for len(m.heap) > 0 && found.rows < most && bytes < batchBytes {
		h := m.heap[0]
		if h.part < 0 {
			h.part = len(parts)
			parts = append(parts, h.cols)
		}

		from := h.row
		m.advance(h, most-found.rows)
		found.add(h.part, from, h.row)
		bytes += textBytes(h.ends, from, h.row)
		if h.row == h.rows {
			if err := m.load(h); err != nil {
				return nil, err
			}
			if h.rows == 0 {
				last := len(m.heap) - 1
				m.heap[0], m.heap = m.heap[last], m.heap[:last]
			}
		}
		m.siftDown()
	}

	if found.rows == 0 {
		return nil, nil
	}

	out := &batch.Batch{Len: found.rows, Cols: make([]*batch.Vector, len(m.cfg.Types))}
	spread.Each(len(out.Cols), out.Len, func(j int) {
		column := make([]*batch.Vector, len(parts))
		for i, p := range parts {
			column[i] = p[j]
		}
		out.Cols[j] = found.gather(m.cfg.Types[j], m.dicts[j], column)
	})
	m.spent = append(m.spent, m.passed...)
	m.passed = nil
	return out, nil
}

// advance moves the top cursor past up to n rows that precede all other cursors. Files are often partly sorted, so it
// uses galloping search.
func (m *merge) advance(h *cursor, n int) {
	from, end := h.row, min(h.rows, h.row+n)
	if len(m.heap) == 1 {
		h.row = end
		return
	}

	next := m.heap[1]
	if len(m.heap) > 2 && m.less(m.heap[2], next) {
		next = m.heap[2]
	}

	first := func(row int) bool { // whether the row precedes next
		h.row = row
		return m.less(h, next)
	}
	known, step := from, 1 // the first row is known to
	for known+step < end && first(known+step) {
		known, step = known+step, 2*step
	}
	beyond := min(known+step, end)
	h.row = known + 1 + sort.Search(beyond-known-1, func(i int) bool { return !first(known + 1 + i) })
}
