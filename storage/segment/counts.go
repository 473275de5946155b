package segment

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/wire"
)

// Two aggregates are stored per chunk so that queries can skip its pages. A chunk with a small dictionary has the row
// count of each entry, as uvarints after the bloom filters. A chunk of exact numbers has its sum in the
// index. The Parquet footer refers to neither.

// countsRef locates the entry counts in the file. size is 0 if there are none.
type countsRef struct {
	offset   int64
	size     uint32
	checksum uint64 // XXH3
}

const (
	// countsBudgetDivisor limits the counts of a row group to 1/200 of its size. The smallest are written first.
	countsBudgetDivisor = 200
	// countsMinRows is the average number of rows per entry below which counts save too little.
	countsMinRows = 8
)

// encodeCounts returns the stored form of counts, or nil if they are not worth storing.
func encodeCounts(counts []uint64, rows int) []byte {
	if len(counts)*countsMinRows > rows {
		return nil
	}
	var out []byte
	for _, n := range counts {
		out = binary.AppendUvarint(out, n)
	}
	return out
}

// writeCounts writes as many of a row group's entry counts as fit in the budget.
func (s *Writer) writeCounts(g *rowGroup, done []encodedColumn) error {
	budget, order := 0, make([]int, 0, len(done))
	for i, c := range g.chunks {
		budget += int(c.Bytes)
		if len(done[i].counts) > 0 {
			order = append(order, i)
		}
	}

	budget /= countsBudgetDivisor
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(len(done[a].counts), len(done[b].counts)) })
	for _, i := range order {
		b := done[i].counts
		if budget -= len(b); budget < 0 {
			return nil
		}
		g.chunks[i].counts = countsRef{offset: s.out.n, size: uint32(len(b)), checksum: xxh3.Hash(b)}
		if _, err := s.out.Write(b); err != nil {
			return err
		}
	}
	return nil
}

// sum adds up a column of 64-bit exact numbers. The sum of one row group cannot overflow 128 bits.
func (c *columnBuffer) sum(counts []uint64) (decimal.Int128, bool) {
	if !summable(c.Type) {
		return decimal.Int128{}, false
	}
	if c.dictEncoded {
		return sumOfCounts(c.dict.Entries, counts), true
	}
	return addValues(decimal.Int128{}, c.flat), true
}

func summable(t schema.Type) bool {
	return t.IsExact() && t.Class() == schema.ClassInt64 && t.Kind != schema.Uint64
}

func sumOfCounts(entries *batch.Vector, counts []uint64) (sum decimal.Int128) {
	for k, n := range counts {
		sum, _ = sum.Add(decimal.MulInt64(entries.I[k], int64(n)))
	}
	return sum
}

// addValues adds a Const vector, or a Flat one without NULLs, to sum. Dict vectors are summed by sumOfCounts.
func addValues(sum decimal.Int128, v *batch.Vector) decimal.Int128 {
	switch {
	case v.AllNull():
	case v.Enc == batch.Const:
		sum, _ = sum.Add(decimal.MulInt64(v.I[0], int64(v.Len)))
	case v.Enc == batch.Flat:
		sum, _ = sum.Add(kernel.Sum(v.I[:v.Len]))
	}
	return sum
}

// Sum returns the exact sum of a column in a row group, in units of its scale, and whether it is known.
func (f *File) Sum(group, column int) (decimal.Int128, bool) {
	c := f.index.groups[group].chunks[column]
	return c.sum, c.hasSum
}

// storedCounts reads the row count of each dictionary entry, in stored order. It returns nil if there are none.
func (r *ChunkReader) storedCounts() ([]uint32, error) {
	c := &r.chunk.counts
	if c.size == 0 {
		return nil, nil
	}
	if err := r.fetch(c.offset, c.size, c.checksum, "rows per dictionary entry"); err != nil {
		return nil, err
	}

	w := wire.NewReader(r.raw)
	out, total := make([]uint32, r.chunk.Entries), int64(0)
	for k := range out {
		wire.Uvarint(w, &out[k])
		total += int64(out[k])
	}

	require(w, total == r.file.index.groups[r.group].rows-r.chunk.Nulls, "total of entry counts")
	return out, w.End()
}

// checkTotals verifies the stored sum and counts against those computed from the pages. flat is the sum of the values
// that counts does not cover.
func (r *ChunkReader) checkTotals(flat decimal.Int128, counts []uint64) error {
	if r.dict != nil && r.chunk.hasSum {
		flat, _ = flat.Add(sumOfCounts(r.dict.Values, counts))
	}
	return r.guard(func() error {
		if r.chunk.hasSum && flat != r.chunk.sum {
			return fmt.Errorf("the values add up to %s, the index says %s", flat, r.chunk.sum)
		}

		stored, err := r.storedCounts()
		if err != nil || stored == nil {
			return err
		}

		for k, n := range stored {
			at := k
			if r.remap != nil {
				at = int(r.remap[k])
			}
			if at >= len(counts) || counts[at] != uint64(n) {
				return fmt.Errorf("entry %d of the dictionary has a stored count of %d, which the pages contradict",
					k, n)
			}
		}
		return nil
	})
}
