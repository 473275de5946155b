package supersede

import (
	"context"
	"slices"

	"github.com/assaydb/assay/ingest/extsort"
	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// tuple is a row of a tupleSorter. Those of a narrower one end in zeros.
type tuple [6]int64

// tupleSorter sorts tuples of numbers by their first ones. An error is kept for each.
type tupleSorter struct {
	sorter  *extsort.Sorter
	pending [][]int64 // by column
	err     error
}

// newTupleSorter gives each sort a quarter of the memory: three run at once, beside the filters of keys.
func newTupleSorter(cfg sink.Config, width, keys int) *tupleSorter {
	cfg.MemoryBytes /= 4
	sorter := cfg.NewSorter(slices.Repeat([]schema.Type{schema.TypeInt64}, width), []int{0, 1}[:keys])
	return &tupleSorter{pending: make([][]int64, width), sorter: sorter}
}

func (s *tupleSorter) add(t tuple) {
	for i := range s.pending {
		s.pending[i] = append(s.pending[i], t[i])
	}
	if len(s.pending[0]) == batch.MaxRows {
		s.flush(batch.MaxRows)
	}
}

func (s *tupleSorter) flush(nextCapacity int) {
	b := &batch.Batch{Len: len(s.pending[0])}
	for i, values := range s.pending {
		b.Cols = append(b.Cols, &batch.Vector{Type: schema.TypeInt64, Len: b.Len, I: values})
		s.pending[i] = make([]int64, 0, nextCapacity)
	}
	if s.err == nil {
		s.err = s.sorter.Add(b)
	}
}

// each visits the tuples in order. Equal ones come as they were added.
func (s *tupleSorter) each(ctx context.Context, visit func(tuple) error) error {
	if s.flush(0); s.err != nil {
		return s.err
	}
	sorted, err := s.sorter.Sort()
	for err == nil {
		var b *batch.Batch
		if b, err = sorted.Next(ctx); b == nil {
			break
		}
		for i, v := range b.Cols {
			s.pending[i] = v.Flatten().I
		}
		for row := 0; row < b.Len && err == nil; row++ {
			var t tuple
			for i, values := range s.pending {
				t[i] = values[row]
			}
			err = visit(t)
		}
	}
	return err
}

func (s *tupleSorter) close() { s.sorter.Close() }
