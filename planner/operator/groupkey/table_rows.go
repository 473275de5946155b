package groupkey

import (
	"math"

	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/intern"
	"github.com/assaydb/assay/storage/schema"
)

// NewRowTable returns an empty table for one partition of packed rows, to be filled by InternRows.
func NewRowTable(types []schema.Type, layout *RowLayout, partition int) *Table {
	if r := layout.Dense; r != nil {
		return &Table{types: types, dense: &denseKeys{keyRange: r, first: uint32(partition) << r.Bits}}
	}
	return &Table{types: types, rows: &rowKeys{layout: layout, ids: layout.newTuples()}}
}

// InternRows is Intern for packed rows of width words, whose out-of-line texts are in texts.
func (t *Table) InternRows(dst []int32, rows []uint64, width int, texts *intern.Arena) {
	if t.dense != nil {
		t.dense.internRows(dst, rows, width)
		return
	}
	t.rows.ids.Intern(asIDs(dst), rows, width, texts)
}

// Spare carries key storage from one finished partition to the next one of the same layout.
type Spare struct{ tuples *intern.Tuples }

// Recycle moves the key storage to s, if it is reusable. The table must not be used afterwards.
func (t *Table) Recycle(s *Spare) {
	if t.rows != nil {
		s.tuples = t.rows.ids
	}
}

// Reuse makes an empty table use the storage in s, if it can.
func (t *Table) Reuse(s *Spare) {
	if t.rows != nil && s.tuples != nil {
		t.rows.ids, s.tuples = s.tuples, nil
		t.rows.ids.Reset()
	}
}

// EmitNumbered returns the keys of the listed groups as a batch.Numbered vector, or nil unless they are dense
// identifiers.
func (t *Table) EmitNumbered(groups []int32) *batch.Vector {
	if t.dense == nil {
		return nil
	}
	return t.dense.numbered(t.types[0], groups)
}

// FindDenseRange returns a range for the keys of a single-column table, or nil if those seen so far are too sparse. far
// reports that more keys cannot change that. v is a current key vector, and scanRows bounds the input (0 if unknown).
func (t *Table) FindDenseRange(v *batch.Vector, scanRows int64, debug operator.Debug) (_ *DenseRange, far bool) {
	f := &DenseRange{span: denseSpan, Bits: denseBits, base: math.MinInt64}
	switch {
	case debug.NoNumbers || len(t.types) != 1 || t.rows != nil:
		return nil, false
	case v.Enc == batch.Numbered:
		f.digits, f.base = v.Digits, 0
	case v.Type.Class() != schema.ClassInt64:
		return nil, false
	}

	if debug.LogGroups > 0 {
		f.span, f.Bits = 1<<14, 6 // many small partitions
	}

	lo := int64(math.MaxInt64)
	hi := int64(math.MinInt64)
	n := 0
	var buf [16]byte
	for g := range t.ids.Len() {
		k := t.ids.Key(uint32(g))
		if k == (intern.Key{}) {
			continue
		}

		x := int64(k[0])
		if f.digits != nil {
			number, ok := f.digits.Parse(t.ids.Text(uint32(g), &buf))
			if !ok {
				continue
			}
			x = int64(number)
		}
		lo, hi, n = min(lo, x), max(hi, x), n+1
	}

	span := uint64(hi) - uint64(lo)
	far = n > 0 && span >= f.span/4*3
	sparse := span > uint64(maxSlotsPerGroup*n) && span > uint64(2*scanRows)
	if n == 0 || 2*n < t.Len() || far || sparse {
		return nil, far
	}
	f.base = lo - int64(min(f.span/4, uint64(lo)-uint64(f.base)))
	return f, false
}

// ExtractDense removes the groups whose key is in r from the hash partitions parts, and returns them by partition of r.
func (t *Table) ExtractDense(r *DenseRange, parts [][]int32) [][]int32 {
	out := make([][]int32, r.Partitions())
	var buf [16]byte
	for p, groups := range parts {
		hashed := groups[:0]
		for _, g := range groups {
			k := t.ids.Key(uint32(g))
			if k[1] != 0 { // not NULL
				if offset, ok := r.parse(t.ids.Text(uint32(g), &buf)); ok {
					at := offset >> r.Bits
					out[at] = append(out[at], g)
					continue
				}
			}
			hashed = append(hashed, g)
		}
		parts[p] = hashed
	}
	return out
}
