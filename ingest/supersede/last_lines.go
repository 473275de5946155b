package supersede

import (
	"bufio"
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"sort"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/ingest/slots"
	"github.com/assaydb/assay/ingest/tempfile"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// LastLines knows the last line of each key that one export has under dates of several months. The months are loaded
// one by one, and could not tell. Call Add for all rows in their order, then Finish, and at last Close.
type LastLines struct {
	dir    string
	column string // that dates the rows
	dater  slots.Dater
	sorter *tupleSorter // the two halves of a key's hash, the month and the patient

	file   *tempfile.File // the tuples of those lines, in order
	count  int
	filter keyFilter
}

const lastLineBytes = 4 * 8

// NewLastLines returns a LastLines without rows.
func NewLastLines(cfg sink.Config, column string, dater slots.Dater) *LastLines {
	const filterBytes = 256 << 10 // beyond some 100,000 keys, more of the others are looked up in vain
	return &LastLines{
		dir: cfg.TempDir, column: column, dater: dater, sorter: newTupleSorter(cfg, 4, 2),
		filter: make(keyFilter, filterBytes/8),
	}
}

// lineReader describes the rows of one table as LastLines does.
type lineReader struct {
	*LastLines
	date     int
	patients patientHasher
}

func (l *LastLines) reader(t *schema.Table) *lineReader {
	return &lineReader{l, t.Column(l.column), patientHasher{ordinals: identifyingColumns(t)}}
}

// readerFor returns nil unless the input may have such a key. l may be nil.
func (l *LastLines) readerFor(t *schema.Table, in *input) *lineReader {
	if l == nil || l.count == 0 || in.spool == nil || t.Column(l.column) < 0 {
		return nil
	}
	return l.reader(t)
}

func (r *lineReader) ordinals() []int { return append([]int{r.date}, r.patients.ordinals...) }

func (r *lineReader) describe(columns []*batch.Vector, row int, key xxh3.Uint128) tuple {
	month := int64(-1)
	if p, ok := r.dater.PeriodOf(columns[r.date], row); ok {
		month = p.First().Unix()
	}
	return tuple{int64(key.Hi), int64(key.Lo), month, r.patients.hash(columns, row)}
}

// Add takes a batch without a selection.
func (l *LastLines) Add(t *schema.Table, b *batch.Batch) error {
	r, keys := l.reader(t), newKeyHasher(t)
	for row := range b.Len {
		l.sorter.add(r.describe(b.Cols, row, keys.hash(b.Cols, row)))
	}
	return l.sorter.err
}

// Finish finds the keys that are in several months.
func (l *LastLines) Finish(ctx context.Context) error {
	l.file = tempfile.New(l.dir)
	out := bufio.NewWriter(l.file)
	var last tuple
	divided := false
	endKey := func() {
		if divided {
			l.count++
			l.filter.add(xxh3.Uint128{Hi: uint64(last[0]), Lo: uint64(last[1])})
			_ = binary.Write(out, binary.LittleEndian, last[:4]) // Flush returns the error
		}
	}

	err := l.sorter.each(ctx, func(t tuple) error {
		if [2]int64(t[:2]) != [2]int64(last[:2]) {
			endKey()
			last, divided = t, false
		}
		divided = divided || t[2] != last[2]
		t[3] = cmp.Or(t[3], last[3])
		last = t
		return nil
	})
	endKey()
	l.sorter.close()
	l.sorter = nil
	return cmp.Or(err, out.Flush())
}

// Close removes the temporary files. l may be nil.
func (l *LastLines) Close() {
	if l == nil {
		return
	}
	if l.sorter != nil {
		l.sorter.close()
	}
	l.file.Close()
}

func (l *LastLines) lookUp(line tuple) (last tuple, found bool, err error) {
	var buf [lastLineBytes]byte
	_, found = sort.Find(l.count, func(i int) int {
		if _, failure := l.file.ReadAt(buf[:], int64(i)*lastLineBytes); failure != nil {
			err = fmt.Errorf("read spool: %w", failure)
		}
		var t tuple
		_, _ = binary.Decode(buf[:], binary.LittleEndian, t[:4]) // the sizes match
		order := slices.Compare(line[:2], t[:2])
		if order == 0 {
			last = t
		}
		return order
	})
	return last, found, err
}

// yieldToLastLine shelves a row if the last line with its key is in another month, and reports whether it is.
func (c *Comparison) yieldToLastLine(r *lineReader, b *cursor, row int, key xxh3.Uint128) (bool, error) {
	if !r.filter.mayHave(key) {
		return false, nil
	}
	line := r.describe(b.columns, row, key)
	last, found, err := r.lookUp(line)
	if err != nil || !found || last[2] == line[2] {
		return false, err
	}

	c.Repeated++
	c.Divided++
	if areOthers(line[3], last[3]) {
		c.Reused++
	}
	c.move(version{input: b.in, position: b.positions[row]}, schema.Repeated)
	return true, nil
}
