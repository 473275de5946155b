package kernel

import (
	"encoding/binary"
	"slices"

	"github.com/assaydb/assay/storage/batch"
)

// A selection is a list of ascending row numbers; nil means all rows. Every Select kernel appends the passing rows to
// dst and returns it. The loops always write and then advance by the outcome, so their speed does not depend on
// selectivity or branch prediction.

var firstRows = listRows(8 * batch.MaxRows)

func listRows(n int) []int32 {
	rows := make([]int32, n)
	for i := range rows {
		rows[i] = int32(i)
	}
	return rows
}

// FirstRows returns the rows 0 to n-1, read-only.
func FirstRows(n int) []int32 {
	if n > len(firstRows) {
		return listRows(n)
	}
	return firstRows[:n:n]
}

// SelectTrue appends the rows where a[row] is not 0.
func SelectTrue(dst []int32, a []int64, rows []int32) []int32 {
	return SelectConst(NE, dst, a, 0, rows)
}

// SelectValid appends the rows that are not NULL; valid nil means all are valid. n is the number of rows when rows is
// nil.
func SelectValid(dst []int32, valid []byte, rows []int32, n int) []int32 {
	if valid == nil {
		if rows != nil {
			return append(dst, rows...)
		}
		return append(dst, FirstRows(n)...)
	}

	if rows == nil {
		return Compact(dst, FirstRows(n), valid)
	}

	dst, out := grow(dst, len(rows))
	k := 0
	for _, r := range rows {
		out[k] = r
		k += int(valid[r])
	}
	return dst[:len(dst)+k]
}

// Compact appends each src[i] for which valid[i] is set.
func Compact(dst, src []int32, valid []byte) []int32 {
	dst, out := grow(dst, len(src))
	valid = valid[:len(src)]
	k, done := 0, 0
	if haveSIMD && len(src) >= simdRows {
		k, done = compactAVX2(&out[0], &src[0], &valid[0], len(src)/8, &lanes), len(src)&^7
	}
	for i := done; i < len(src); i++ {
		out[k] = src[i]
		k += int(valid[i])
	}
	return dst[:len(dst)+k]
}

// SelectNull appends the listed rows (nil means all) that are NULL.
func SelectNull(dst []int32, valid []byte, rows []int32) []int32 {
	dense := rows == nil
	if dense {
		rows = FirstRows(len(valid))
	}

	var nulls [512]byte
	for tile := range slices.Chunk(rows, len(nulls)) {
		if dense {
			copy(nulls[:], valid[tile[0]:])
		} else {
			batch.Take(nulls[:], valid, tile)
		}
		for i := 0; i < len(nulls); i += 8 {
			binary.LittleEndian.PutUint64(nulls[i:], binary.LittleEndian.Uint64(nulls[i:])^0x0101010101010101)
		}
		dst = Compact(dst, tile, nulls[:])
	}
	return dst
}

// SelectConst appends the rows where a[row] op c.
func SelectConst[T Integer](op Op, dst []int32, a []T, c T, rows []int32) []int32 {
	lo, hi, some := Interval(op, c)
	if !some {
		return dst
	}
	return SelectBetween(dst, a, lo, hi, rows)
}

// Interval returns the values x for which x op c, as SelectBetween takes them, and whether there are any.
func Interval[T Integer](op Op, c T) (lo, hi T, some bool) {
	least := T(0)
	if least-1 < 0 {
		least = T(1) << 63
	}
	most := least - 1
	switch op {
	case NE:
		return c + 1, c - 1, true
	case LT:
		return least, c - 1, c != least
	case LE:
		return least, c, true
	case GT:
		return c + 1, most, c != most
	case GE:
		return c, most, true
	}
	return c, c, true
}

// SelectBetween appends the rows whose value is met when counting from lo up to hi. The count wraps around, so one
// unsigned comparison serves every operator and both signs.
func SelectBetween[T Integer](dst []int32, a []T, lo, hi T, rows []int32) []int32 {
	width := uint64(hi - lo)
	if rows == nil {
		dst, out := grow(dst, len(a))
		k, from := selectBlocks(out, a, lo, width)
		for i := from; i < len(a); i++ {
			out[k] = int32(i)
			k += int(b2i(uint64(a[i]-lo) <= width))
		}
		return dst[:len(dst)+k]
	}

	dst, out := grow(dst, len(rows))
	k := 0
	for _, r := range rows {
		out[k] = r
		k += int(b2i(uint64(a[r]-lo) <= width))
	}
	return dst[:len(dst)+k]
}

// SelectCode appends the rows whose dictionary code's entry in table is not 0. valid nil means no row is NULL.
func SelectCode(dst []int32, codes []int32, table []byte, valid []byte, rows []int32) []int32 {
	if rows == nil {
		dst, out := grow(dst, len(codes))
		k, from := selectCodeBlocks(out, codes, table, valid)
		if valid == nil {
			for i, c := range codes[from:] {
				out[k] = int32(from + i)
				k += int(table[c])
			}
			return dst[:len(dst)+k]
		}

		valid = valid[from:]
		for i, c := range codes[from:] {
			out[k] = int32(from + i)
			k += int(table[c] & valid[i])
		}
		return dst[:len(dst)+k]
	}

	dst, out := grow(dst, len(rows))
	k := 0
	if valid == nil {
		for _, r := range rows {
			out[k] = r
			k += int(table[codes[r]])
		}
		return dst[:len(dst)+k]
	}

	for _, r := range rows {
		out[k] = r
		k += int(table[codes[r]] & valid[r])
	}
	return dst[:len(dst)+k]
}

// SelectPairs appends rows[i] where a[i] op b[i]. The values are parallel to rows, not indexed by them.
func SelectPairs[T Integer](op Op, dst []int32, a, b []T, rows []int32) []int32 {
	if op == GT || op == GE {
		op, a, b = op.Swap(), b, a
	}

	dst, out := grow(dst, len(rows))
	k, done := selectPairBlocks(op, out, a[:len(rows)], b[:len(rows)], rows)
	rows = rows[done:]
	a, b = a[done:][:len(rows)], b[done:][:len(rows)]
	switch op {
	case EQ:
		for i, r := range rows {
			out[k] = r
			k += int(b2i(a[i] == b[i]))
		}
	case NE:
		for i, r := range rows {
			out[k] = r
			k += int(b2i(a[i] != b[i]))
		}
	case LT:
		for i, r := range rows {
			out[k] = r
			k += int(b2i(a[i] < b[i]))
		}
	default:
		for i, r := range rows {
			out[k] = r
			k += int(b2i(a[i] <= b[i]))
		}
	}
	return dst[:len(dst)+k]
}

// grow returns dst and the n slots after it. It reserves eight more, because the loops write ahead.
func grow(dst []int32, n int) (old, tail []int32) {
	dst = slices.Grow(dst, n+8)
	return dst, dst[len(dst) : len(dst)+n+8][:n]
}
