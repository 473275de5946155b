package supersede

import (
	"context"
	"errors"
	"math"
	"regexp"
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/ingest/slots"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/schema"
)

// Sample keeps some rows of a file, to tell whether earlier files had the same results. It
// takes the first rows, the last ones, and those dated outside the period: that is where exports overlap.
type Sample struct {
	table   *schema.Table
	columns []int // that the file has
	date    int   // or -1
	period  span
	names   []int // the columns that may be a part of a key, the likeliest first
	numbers int   // how many of those come first because they number results or samples

	rows      []sampledRow
	origins   []origin // of the rows
	added     int64    // rows of the file so far
	last      *batch.Batch
	lastIndex int64 // of the first row of last
	outside   int
	days      spans
}

// origin says where a sampled row comes from.
type origin struct {
	index int64 // among the rows of the file
	day   int64 // unless the row has no date
}

// sampledRow has the hash of each cell, by ordinal, or 0 for NULL.
type sampledRow []uint64

const (
	sampleRows    = 1024 // of the first, and of those outside
	lastRows      = 16
	maxSampleWide = 256     // columns
	maxRowsRead   = 4 << 20 // of earlier files
	maxRowsHashed = 1 << 16 // of those, which are the ones on a sampled day
)

var (
	numberName = regexp.MustCompile(`(?i:(^|[^a-z])(id|no|nr|num|key|uuid)$|number|nummer|accession|barcode|` +
		`^(result|sample|specimen|order|obs\w*)_?(id|no|nr)$|^(sample|specimen)$)|[a-z]I[dD]$`)
	personName = regexp.MustCompile(`(?i)pat|subj|person|mrn|^pid$|^seqn$`)
	testName   = regexp.MustCompile(`(?i)test|analyt|loinc|code|param|assay|target|antibio`)
)

// NewSample returns nil for a table that is too wide. fields is as in infer.Target.
func NewSample(t *schema.Table, fields []int, period string) *Sample {
	if len(t.Columns) > maxSampleWide {
		return nil
	}
	s := &Sample{table: t, date: -1, period: span{math.MinInt64, math.MaxInt64}}
	if p, ok := calendar.Parse(period); ok {
		s.period = spanOf(p, p)
	}
	if dates := slots.DatingColumns(t, fields); len(dates) > 0 && t.Columns[dates[0]].Type.IsTemporal() {
		s.date = dates[0]
	}

	var others []int
	for i, c := range t.Columns {
		if fields[i] < 0 {
			continue
		}
		switch s.columns = append(s.columns, i); {
		case !c.Type.IsText() && !c.Type.IsInteger() && i != s.date || t.IsCompanion(c):
		case i == s.date || t.Identifies(c.ID) || personName.MatchString(c.Name) || testName.MatchString(c.Name):
			others = append(others, i)
		case numberName.MatchString(c.Name):
			s.names = append(s.names, i)
		}
	}
	s.numbers, s.names = len(s.names), append(s.names, others...)
	return s
}

func dayAt(v *batch.Vector, row int) int64 {
	if v.Type.Kind == schema.Timestamp {
		return schema.DayOf(v.Int64(row))
	}
	return v.Int64(row)
}

// Add samples a batch without a selection. hasOutside says whether it may have rows of other periods. s may be nil.
func (s *Sample) Add(b *batch.Batch, hasOutside bool) {
	if s == nil {
		return
	}
	row, end := 0, max(b.Len-lastRows, 0)
	for ; row < b.Len && len(s.rows) < sampleRows; row++ {
		s.take(b, row, s.added)
	}
	for ; row < end && hasOutside && s.date >= 0 && s.outside < sampleRows; row++ {
		if day := dayAt(b.Cols[s.date], row); !b.Cols[s.date].IsNull(row) && (day < s.period[0] || day >= s.period[1]) {
			s.take(b, row, s.added)
			s.outside++
		}
	}

	if row = max(row, end); row < b.Len {
		s.last, s.lastIndex = &batch.Batch{Len: b.Len - row}, s.added+int64(row)
		for _, v := range b.Slice(row, b.Len).Cols {
			copied := batch.NewBuilder(v.Type, v.Len)
			copied.Append(v, nil)
			s.last.Cols = append(s.last.Cols, copied.Finish())
		}
	}
	s.added += int64(b.Len)
}

// take samples a row of a batch that begins at the index first.
func (s *Sample) take(b *batch.Batch, row int, first int64) {
	cells, from := make(sampledRow, len(b.Cols)), origin{index: first + int64(row)}
	cells.fill(b.Cols, s.columns, row)
	if s.isDated(cells) {
		from.day = dayAt(b.Cols[s.date], row)
		s.addDay(from.day)
	}
	s.rows, s.origins = append(s.rows, cells), append(s.origins, from)
}

func (s *Sample) isDated(r sampledRow) bool { return s.date >= 0 && r[s.date] != 0 }

func (s *Sample) addDay(day int64) {
	if !s.days.covers(span{day, day + 1}) {
		s.days = s.days.with(span{day, day + 1})
	}
}

func (r sampledRow) fill(columns []*batch.Vector, ordinals []int, row int) {
	var buf [64]byte
	for _, at := range ordinals {
		if r[at] = 0; !columns[at].IsNull(row) {
			r[at] = xxh3.Hash(appendCell(buf[:0], columns[at], row))
		}
	}
}

// hash returns 0 if one of the cells is NULL.
func (r sampledRow) hash(ordinals []int) (h uint64) {
	for _, at := range ordinals {
		if r[at] == 0 {
			return 0
		}
		h = h*31 + r[at]
	}
	return h
}

// candidates returns the sets of columns that tell nearly all sampled rows apart: a number, a number and one other
// column, or else the patient, the date and the test.
func (s *Sample) candidates() (keys [][]int) {
	const maxCandidates = 4
	try := func(key ...int) bool {
		distinct := map[uint64]bool{}
		for _, r := range s.rows {
			distinct[r.hash(key)] = true
		}
		unique := 50*len(distinct) >= 49*len(s.rows) && len(keys) < maxCandidates
		if unique {
			keys = append(keys, key)
		}
		return unique
	}

	others := s.names[s.numbers:]
	for _, number := range slices.DeleteFunc(slices.Clone(s.names[:s.numbers]), func(n int) bool { return try(n) }) {
		for _, other := range slices.Backward(others) {
			if try(number, other) {
				break
			}
		}
	}
	if s.date >= 0 && len(others) > 1 && len(others) <= schema.MaxKeyColumns {
		try(others...)
	}
	return keys
}

// Repeats counts the sampled rows that the staying deliveries have too, and returns the key that finds the most. It
// reads only segments that have one of their days.
func (s *Sample) Repeats(ctx context.Context, req Request) (rows int, key []string, _ error) {
	s.takeLast()
	segments := s.overlapping(req)
	if len(segments) == 0 {
		return 0, nil, nil
	}

	for _, candidate := range s.candidates() {
		n, err := s.countRepeats(ctx, req, segments, candidate)
		if err != nil {
			return 0, nil, err
		}
		// Without a date, a few small numbers can agree by chance.
		if n > rows && (s.date >= 0 || n > 2) {
			rows, key = n, nil
			for _, at := range candidate {
				key = append(key, s.table.Columns[at].Name)
			}
		}
	}
	return rows, key, nil
}

func (s *Sample) takeLast() {
	for row := 0; s.last != nil && row < s.last.Len; row++ {
		s.take(s.last, row, s.lastIndex)
	}
	s.last = nil
}

// Renumbered counts the sampled rows with a new key whose result, in the given columns, is stored under a key that the
// sample lacks. A test that was run twice has both keys in the file, as has a result that is withdrawn and reissued.
// known is Comparison.Known.
func (s *Sample) Renumbered(ctx context.Context, req Request, result []int, known []int64) (rows int, _ error) {
	s.takeLast()
	known = slices.Sorted(slices.Values(known))
	mayBeNew := func(row int) bool {
		_, isKnown := slices.BinarySearch(known, s.origins[row].index)
		return !isKnown
	}

	// A new row can only repeat a result of its own day. So a file that reaches into the month before only to amend it
	// reads none of that month's rows.
	if slices.Contains(result, s.date) {
		s.days = nil
		for row, r := range s.rows {
			if s.isDated(r) && mayBeNew(row) {
				s.addDay(s.origins[row].day)
			}
		}
	}
	segments := s.overlapping(req)
	if len(segments) == 0 {
		return 0, nil
	}

	key := s.table.KeyOrdinals()
	key = slices.DeleteFunc(key, func(at int) bool { return !slices.Contains(s.columns, at) })
	isStored, isElsewhere := map[uint64]bool{}, map[uint64]bool{} // by the sampled keys and results
	first := result[:min(len(result), 1)]
	isSampled := map[uint64]bool{} // by the first column of the results
	for _, r := range s.rows {
		isStored[r.hash(key)] = false
		isSampled[r.hash(first)] = true
	}

	stored := make(sampledRow, len(s.table.Columns))
	err := s.eachStored(ctx, req, segments, slices.Concat(key, result), func(b *cursor, row int) {
		stored.fill(b.columns, key, row)
		if _, sampled := isStored[stored.hash(key)]; sampled {
			isStored[stored.hash(key)] = true
			return
		}
		if stored.fill(b.columns, first, row); !isSampled[stored.hash(first)] {
			return
		}
		if stored.fill(b.columns, result, row); stored.hash(result) != 0 {
			isElsewhere[stored.hash(result)] = true
		}
	})
	for row, r := range s.rows {
		if isElsewhere[r.hash(result)] && !isStored[r.hash(key)] && mayBeNew(row) {
			rows++
		}
	}
	return rows, err
}

func (s *Sample) overlapping(req Request) (segments []schema.Segment) {
	const maxSegments = 8
	for _, d := range req.Staying {
		for _, seg := range req.Snapshot.RowsOf(d.ID) {
			if len(segments) < maxSegments && !seg.IsShelved() && s.mayOverlap(&seg) {
				segments = append(segments, seg)
			}
		}
	}
	return segments
}

func (s *Sample) mayOverlap(seg *schema.Segment) bool {
	if s.date < 0 {
		return true
	}
	b, ok := seg.Bound(s.table.Columns[s.date].ID)
	if !ok || b.Min.Null || !b.Min.Type.IsTemporal() {
		return false
	}
	return s.days.meets(spans{{dayAt(batch.NewConst(b.Min, 1), 0), dayAt(batch.NewConst(b.Max, 1), 0) + 1}})
}

var errEnough = errors.New("enough rows were read")

// eachStored visits some columns of the rows that lie on a sampled day, until enough have been read.
func (s *Sample) eachStored(
	ctx context.Context, req Request, segments []schema.Segment, columns []int, visit func(b *cursor, row int),
) error {
	if s.date >= 0 {
		columns = append(slices.Clip(columns), s.date)
	}
	budget := maxRowsRead
	for _, seg := range segments {
		err := req.eachBatch(ctx, &input{segment: seg}, columns, func(b *cursor) error {
			for row := range b.positions {
				budget--
				if s.date >= 0 {
					if day := dayAt(b.columns[s.date], row); !s.days.covers(span{day, day + 1}) {
						continue
					}
				}
				budget -= maxRowsRead / maxRowsHashed
				visit(b, row)
			}
			if budget < 0 {
				return errEnough
			}
			return nil
		})
		if errors.Is(err, errEnough) {
			break
		} else if err != nil {
			return err
		}
	}
	return nil
}

func (s *Sample) countRepeats(ctx context.Context, req Request, segments []schema.Segment, key []int) (n int, _ error) {
	byKey := map[uint64]sampledRow{}
	for _, r := range s.rows {
		byKey[r.hash(key)] = r
	}
	delete(byKey, 0)

	stored := make(sampledRow, len(s.table.Columns))
	err := s.eachStored(ctx, req, segments, s.columns, func(b *cursor, row int) {
		stored.fill(b.columns, key, row)
		if sampled := byKey[stored.hash(key)]; sampled != nil {
			stored.fill(b.columns, s.columns, row)
			if s.isSameResult(sampled, stored, key) {
				n++
				delete(byKey, stored.hash(key))
			}
		}
	})
	return n, err
}

// isSameResult lets the values differ only if a number and the date agree. The patient and the test always must.
func (s *Sample) isSameResult(a, b sampledRow, key []int) bool {
	const minColumns = 3
	compared := s.columns
	if s.date >= 0 && slices.Contains(s.names[:s.numbers], key[0]) {
		compared = s.names[s.numbers:]
	}
	return len(s.columns) >= minColumns && !slices.ContainsFunc(compared, func(at int) bool { return a[at] != b[at] })
}
