package scan

import (
	"iter"
	"slices"

	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// What a scan will read is known only in part: a filter may skip pages, or leave no row for which other columns must
// be decoded. So each reader counts the pages that it decodes per column. The first page missing from the page cache
// is requested together with the same page of its companions: the other tested columns, or the other output columns.
// Once a column has proved to be needed often, the rest of its chunk is requested, and so are its chunks in the row
// groups that wait in the queue. That suits disks and attached files; remote.go plans the reads of remote segments.

const (
	// oftenDivisor is the inverse of the share of pages from which whole chunks are read.
	oftenDivisor = 4
	// maxAheadGroups limits how far the queue reads ahead. 24 row groups take longer to decode than an object store
	// takes to answer.
	maxAheadGroups = 24
)

// demand is a reader's record of the columns that it has needed.
type demand struct {
	pages   int   // looked at
	decoded []int // by column
}

func (d *demand) often(k int) bool { return d.decoded[k] >= 2 && oftenDivisor*d.decoded[k] >= d.pages }

// pageRange is the pages from the first up to, but not including, the second.
type pageRange [2]int

func (p pageRange) len() int               { return p[1] - p[0] }
func (p pageRange) contains(page int) bool { return p[0] <= page && page < p[1] }

// isTested reports whether a column is decoded before it is known which rows remain.
func (s *tableScan) isTested(k int) bool {
	return s.filtersOn(k) || s.leadsTopN(k) ||
		slices.ContainsFunc(s.req.Keys, func(f *KeyFilter) bool { return f.Column == k })
}

// expectPage precedes the decoding of the current page of column k.
func (r *reader) expectPage(k int) {
	c, d := r.sources[k], &r.demand
	if !c.stored || c.page == r.page || c.expected == r.page {
		return
	}
	c.expected = r.page
	if r.unit.stretch != nil {
		r.expectRemotePage(c)
		return
	}
	if d.decoded[k]++; c.requested.contains(r.page) || r.scan.opt.NoReadAhead || c.holds(r.page) {
		return
	}

	// Under TopN, the bound soon rules out most pages of the output columns, however the first ones fared.
	unbounded := r.scan.top == nil || r.scan.top.bound.Load() == nil
	pages, often := pageRange{r.page, r.page + 1}, d.often(k) && (c.tested || unbounded)
	if often && r.step < 0 {
		pages[0] = 0
	} else if often {
		pages[1] = r.unit.file.Pages(r.unit.group)
	}

	var columns []int
	for j, other := range r.sources {
		companion := other.tested == c.tested && 2*(d.decoded[j]+1) >= d.decoded[k]
		wanted := companion || often && d.often(j) && unbounded
		if wanted && other.stored && !other.requested.contains(r.page) {
			columns = append(columns, j)
		}
	}
	if r.request(columns, pages) && often {
		r.scan.queue.want(columns)
	}
}

// expectHistogram precedes the counting of the values of column k.
func (r *reader) expectHistogram(k int) {
	c, counted := r.sources[k], r.scan.preAgg.counted
	if c.stored && r.unit.stretch != nil {
		if missing, _ := c.chunk.HistogramRanges(counted); len(missing) > 0 {
			r.requestStretch(false)
		}
		return
	}
	if !c.stored || c.requested.contains(0) || r.scan.opt.NoReadAhead || c.chunk.HoldsHistogram(counted) {
		return
	}
	if r.request([]int{k}, pageRange{0, r.unit.file.Pages(r.unit.group)}) {
		r.scan.queue.want([]int{k})
	}
}

// request starts to read pages of the current row group, and reports whether any were not cached.
func (r *reader) request(columns []int, pages pageRange) bool {
	for _, k := range columns {
		r.sources[k].requested = pages
	}
	wayReadAhead.Hit()
	return r.scan.startPages(r.unit, columns, pages)
}

// startPages starts to read those of some pages that statistics do not rule out, and reports whether any were not
// cached. Of a row group that is sorted by the filter's column, that may be a small part.
func (s *tableScan) startPages(u *workUnit, columns []int, pages pageRange) (started bool) {
	stored := s.storedColumns(u.file, columns)
	if u.allMatch || pages.len() == 1 || u.file.seg.Location != "" || s.opt.NoPruning {
		return u.view.StartPages(u.group, stored, pages[0], pages[1])
	}

	chunks := map[int]*segment.ChunkReader{}
	for from, page := pages[0], pages[0]; page <= pages[1]; page++ {
		if page < pages[1] && !s.isRuledOut(u, page, chunks) {
			continue
		}
		if from < page {
			started = u.view.StartPages(u.group, stored, from, page) || started
		}
		from = page + 1
	}
	return started
}

// isRuledOut foresees cheaply, and without reading, that beginPage will prune a page. chunks keeps the page directories
// by the file's columns.
func (s *tableScan) isRuledOut(u *workUnit, page int, chunks map[int]*segment.ChunkReader) bool {
	f := u.file
	stats := func(column int) (boundStats, bool) {
		if chunks[column] == nil {
			chunks[column] = &segment.ChunkReader{NoCache: true}
			chunks[column].Reset(&u.view.File, u.group, column)
		}
		st, err := chunks[column].PageStats(page) // beginPage reports the error
		return boundStats{st.Min, st.Max, st.Nulls, false, st.NaN}, err == nil
	}
	if f.wanted != nil {
		if st, ok := stats(f.Column(schema.VirtualDeliveryID)); ok && f.wanted.noneWithin(st.min, st.max) {
			return true
		}
	}

	rows := min(int64(f.PageRows()), f.RowGroupRows(u.group)-int64(page)*int64(f.PageRows()))
	bound := func(k int) (schema.Bound, bool) { return s.bound(f, k, rows, stats) }
	return slices.ContainsFunc(s.filter, func(c conjunct) bool {
		return comparesColumns(c.expr) && expr.Prune(c.expr, s.zone, bound, rows) == expr.None
	})
}

// storedColumns returns the file's ordinals of those requested columns that it has.
func (s *tableScan) storedColumns(f *segmentFile, columns []int) (stored []int) {
	for _, k := range columns {
		if id := s.columns[k].id; !isVirtual(id) && f.Column(id) >= 0 {
			stored = append(stored, f.Column(id))
		}
	}
	return stored
}

// want adds columns to those that are read ahead.
func (q *queue) want(columns []int) {
	q.mu.Lock()
	q.wanted = slices.Compact(slices.Sorted(slices.Values(slices.Concat(q.wanted, columns))))
	q.mu.Unlock()
	q.readAhead()
}

// readAhead starts to read the wanted columns of the next row groups. The distance grows with the row groups taken so
// far, so that a scan which stops early wastes little.
func (q *queue) readAhead() {
	q.mu.Lock()
	q.requestStretchesAhead()
	var start []*workUnit
	wanted, groups, bytes := q.wanted, min(maxAheadGroups, 4*q.taken), int64(0)
	for u := range q.upcoming() {
		if groups--; wanted == nil || groups < 0 || bytes >= u.view.Window() {
			break
		}
		if u.requested == nil && u.stretch == nil && !q.scan.mayBeSkipped(u) {
			u.requested, start = wanted, append(start, u)
			for _, column := range q.scan.storedColumns(u.file, wanted) {
				u.requestedBytes += u.file.Stats(u.group, column).Bytes
			}
		}
		bytes += u.requestedBytes
	}
	q.mu.Unlock()

	for _, u := range start {
		q.scan.startPages(u, wanted, pageRange{0, u.file.Pages(u.group)})
	}
}

// mayBeSkipped reports whether a row group will probably leave the queue without being read.
func (s *tableScan) mayBeSkipped(u *workUnit) bool {
	return s.groupBeyondTopN(u) || s.groupMissesKeys(u) ||
		u.allMatch && s.preAgg.totals != nil && u.file.seg.Location == ""
}

// upcoming yields the known row groups in the order in which they will be taken. mu is held.
func (q *queue) upcoming() iter.Seq[*workUnit] {
	return func(yield func(*workUnit) bool) {
		units := q.units
		for next := 0; ; next++ {
			for _, u := range units {
				if !yield(u) {
					return
				}
			}
			if next == len(q.ahead) {
				return
			}
			units = q.ahead[next].units
		}
	}
}
