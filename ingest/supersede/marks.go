package supersede

import (
	"cmp"
	"context"
	"fmt"
	"io"

	"github.com/assaydb/assay/ingest/tempfile"
	"github.com/assaydb/assay/storage/schema"
)

// mark says what is to be done with a row. Most have none.
type mark = byte

// The marks of the rows whose cells must be hashed. Those of moveTo are collected apart from them.
const (
	isWanted        mark = 1
	withdrawsResult mark = 2
)

func moveTo(s schema.Shelf) mark { return mark(s) + 1 }

// marks collects marks in any order, and then holds them in a sparse file with one byte for each position.
type marks struct {
	dir    string
	sorter *tupleSorter   // nil once finished
	file   *tempfile.File // nil if there are none
	buf    []byte
}

func (c *Comparison) newMarks() marks {
	return marks{dir: c.req.Sort.TempDir, sorter: newTupleSorter(c.req.Sort, 1, 1)}
}

func (m *marks) add(position int64, what mark) { m.sorter.add(tuple{position<<8 | int64(what)}) }

func (m *marks) finish(ctx context.Context) error {
	const pageBytes = 64 << 10
	page, start := make([]byte, pageBytes), int64(-1)
	flush := func() (err error) {
		if start >= 0 {
			_, err = m.file.WriteAt(page, start)
			clear(page)
		}
		return err
	}

	err := m.sorter.each(ctx, func(t tuple) (err error) {
		position := t[0] >> 8
		if m.file == nil {
			m.file = tempfile.New(m.dir)
		}
		if first := position - position%pageBytes; first != start {
			err, start = flush(), first
		}
		page[position%pageBytes] |= mark(t[0])
		return err
	})
	m.sorter.close()
	m.sorter = nil
	return cmp.Or(err, flush())
}

// of returns the marks of some ascending positions. They are valid until the next call.
func (m *marks) of(positions []int64) ([]mark, error) {
	if m.file == nil {
		return m.inRange(0, int64(len(positions)))
	}

	first := positions[0]
	found, err := m.inRange(first, positions[len(positions)-1]-first+1)
	if err != nil || len(found) == len(positions) {
		return found, err
	}
	for i, position := range positions {
		found[i] = found[position-first]
	}
	return found[:len(positions)], nil
}

// inRange is like of, for n consecutive positions.
func (m *marks) inRange(first, n int64) ([]mark, error) {
	m.buf = append(m.buf[:0], make([]byte, n)...)
	if m.file == nil {
		return m.buf, nil
	}
	if _, err := m.file.ReadAt(m.buf, first); err != nil && err != io.EOF {
		return nil, fmt.Errorf("read spool: %w", err)
	}
	return m.buf, nil
}

func (m *marks) close() {
	if m.sorter != nil {
		m.sorter.close()
	}
	m.file.Close()
}
