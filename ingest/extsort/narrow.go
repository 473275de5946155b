package extsort

import (
	"encoding/binary"
	"slices"
)

// Integers are narrowed by frame-of-reference encoding: the minimum (8 bytes), the width of a delta (0, 1, 2, 4 or 8),
// a flag for deltas in millions (timestamps in whole seconds), then the deltas. 1000, 1003, 1200 become minimum 1000,
// width 1 and the bytes 0, 3, 200.

// narrowHead is the size of the header; second is the unit of flagged deltas.
const (
	narrowHead = 10
	second     = 1_000_000
)

func appendNarrow[T int32 | int64](dst []byte, xs []T) []byte {
	lo, hi := int64(0), int64(0)
	for i, x := range xs {
		if i == 0 {
			lo, hi = int64(x), int64(x)
		}
		lo, hi = min(lo, int64(x)), max(hi, int64(x))
	}

	le, span := binary.LittleEndian, uint64(hi)-uint64(lo)
	if span >= 1<<32 && span/second < 1<<32 && inSeconds(xs, lo) {
		dst = append(le.AppendUint64(slices.Grow(dst, narrowHead+4*len(xs)), uint64(lo)), 4, 1)
		for _, x := range xs {
			dst = le.AppendUint32(dst, uint32(uint64(int64(x)-lo)/second))
		}
		return dst
	}

	width := narrowWidth(span)
	dst = append(le.AppendUint64(slices.Grow(dst, narrowHead+int(width)*len(xs)), uint64(lo)), width, 0)
	switch width {
	case 1:
		for _, x := range xs {
			dst = append(dst, byte(int64(x)-lo))
		}
	case 2:
		for _, x := range xs {
			dst = le.AppendUint16(dst, uint16(int64(x)-lo))
		}
	case 4:
		for _, x := range xs {
			dst = le.AppendUint32(dst, uint32(int64(x)-lo))
		}
	case 8:
		for _, x := range xs {
			dst = le.AppendUint64(dst, uint64(int64(x)-lo))
		}
	}
	return dst
}

// inSeconds reports whether all deltas from lo are whole seconds.
func inSeconds[T int32 | int64](xs []T, lo int64) bool {
	for _, x := range xs {
		if uint64(int64(x)-lo)%second != 0 {
			return false
		}
	}
	return true
}

func narrowWidth(span uint64) byte {
	switch {
	case span == 0:
		return 0
	case span < 1<<8:
		return 1
	case span < 1<<16:
		return 2
	case span < 1<<32:
		return 4
	}
	return 8
}

// readNarrow decodes into xs and returns the rest of src.
func readNarrow[T int32 | int64](src []byte, xs []T) []byte {
	le := binary.LittleEndian
	lo, width, seconds := int64(le.Uint64(src)), int(src[8]), src[9] == 1
	src = src[narrowHead:]
	body, rest := src[:width*len(xs)], src[width*len(xs):]
	switch {
	case seconds:
		for i := range xs {
			xs[i] = T(lo + second*int64(le.Uint32(body[4*i:])))
		}
		return rest
	case width == 0:
		for i := range xs {
			xs[i] = T(lo)
		}
	case width == 1:
		for i, b := range body {
			xs[i] = T(lo + int64(b))
		}
	case width == 2:
		for i := range xs {
			xs[i] = T(lo + int64(le.Uint16(body[2*i:])))
		}
	case width == 4:
		for i := range xs {
			xs[i] = T(lo + int64(le.Uint32(body[4*i:])))
		}
	default:
		for i := range xs {
			xs[i] = T(lo + int64(le.Uint64(body[8*i:])))
		}
	}
	return rest
}
