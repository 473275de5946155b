package expr

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
)

// pairBlock is the number of pairs gathered at a time, sized so that both sides stay in L1.
const pairBlock = 1024

// filterPairs compares two non-constant 64-bit operands, touching only the selected rows.
func (n *compareNode) filterPairs(va, vb *batch.Vector, rows, dst []int32) []int32 {
	va, vb = expandRuns(va), expandRuns(vb)
	dense, begin := rows == nil, len(dst)
	if dense {
		rows = kernel.FirstRows(va.Len)
	}
	for part := range slices.Chunk(rows, pairBlock) {
		dst = n.selectPairs(dst, n.pairSide(&n.x, va, part, dense), n.pairSide(&n.y, vb, part, dense), part)
	}
	// Dropping NULLs last keeps the rows consecutive.
	return withoutNullRows(withoutNullRows(dst, begin, va.Valid), begin, vb.Valid)
}

func (n *compareNode) selectPairs(dst []int32, x, y []int64, rows []int32) []int32 {
	if n.unsigned {
		return kernel.SelectPairs(n.op, dst, asUnsigned(x), asUnsigned(y), rows)
	}
	return kernel.SelectPairs(n.op, dst, x, y, rows)
}

// pairSide gathers the listed rows of a flat or dictionary vector. dense means that the rows are consecutive.
func (n *compareNode) pairSide(scratch *[]int64, v *batch.Vector, rows []int32, dense bool) []int64 {
	if dense {
		lo, hi := int(rows[0]), int(rows[0])+len(rows)
		if v.Enc == batch.Flat {
			return v.I[lo:hi]
		}
		*scratch = resize(*scratch, len(rows))
		batch.Take(*scratch, v.Dict.Values.I, v.Codes[lo:hi])
		return *scratch
	}

	*scratch = resize(*scratch, len(rows))
	out := *scratch
	if v.Enc == batch.Flat {
		batch.Take(out, v.I, rows)
		return out
	}

	n.sel = resize(n.sel, len(rows))
	batch.Take(n.sel, v.Codes, rows)
	batch.Take(out, v.Dict.Values.I, n.sel)
	return out
}

// entryTruth caches the comparison of each dictionary entry with one value. It applies when one of two columns is
// constant over a page.
type entryTruth struct {
	dict  *batch.Dictionary
	op    kernel.Op // with the entries on its left
	value int64
	seen  int // selected rows seen before the table was built
	table []byte
}

// entries returns the result per entry, or nil until the rows seen reach half the dictionary size.
func (n *compareNode) entries(op kernel.Op, d *batch.Dictionary, value int64, rows []int32, length int) []byte {
	t := &n.truth
	if t.dict != d || t.op != op || t.value != value {
		*t = entryTruth{dict: d, op: op, value: value, table: t.table[:0]}
	}
	if len(t.table) > 0 {
		return t.table
	}
	if rows != nil {
		length = len(rows)
	}

	if t.seen += length; 2*t.seen < d.Values.Len {
		return nil
	}

	n.x = resize(n.x, d.Values.Len)
	if n.unsigned {
		kernel.CompareConst(op, n.x, asUnsigned(d.Values.I), uint64(value))
	} else {
		kernel.CompareConst(op, n.x, d.Values.I, value)
	}

	for _, x := range n.x {
		t.table = append(t.table, byte(x))
	}
	return t.table
}

// filterEntries selects by the codes of a dictionary against a constant; false when it is not worth it.
func (n *compareNode) filterEntries(op kernel.Op, v, c *batch.Vector, rows, dst []int32) ([]int32, bool) {
	table := n.entries(op, v.Dict, c.I[0], rows, v.Len)
	if table == nil {
		return dst, false
	}
	return selectCode(dst, v, table, rows), true
}
