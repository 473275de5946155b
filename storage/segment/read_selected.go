package segment

import (
	"unsafe"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/segment/encoding"
)

// Selected returns the listed rows of a page, counted from first, if the cache holds the page in a form that Page would
// have to expand in full. Otherwise it returns nil. The result may use buf, and is valid until the next call. With
// numbered, it stands in for Numbered instead of Page.
func (r *ChunkReader) Selected(buf *batch.Vector, page, first int, rows []int32, numbered bool) (*batch.Vector, error) {
	if r.cached == nil {
		return nil, nil
	}
	v := r.cached.pages[page].Load()
	if v == nil || numbered && v.Type.IsText() && r.cached.numbers[page].Load() != notNumbered {
		return nil, nil
	}

	out := buf
	switch {
	case v.Enc == batch.UUIDs:
		if out = v.Slice(first, v.Len).GatherInto(buf, rows); !numbered {
			out = out.FormatUUIDs(&r.selectedText)
		}
	case hasNarrowCodes(v):
		*buf = batch.Vector{Enc: batch.Dict, Dict: v.Dict, Codes: encoding.Resize(buf.Codes, len(rows))}
		if len(v.Data) == v.Len {
			takeCodes(buf.Codes, v.Data[first:], rows)
		} else {
			takeCodes(buf.Codes, unsafe.Slice((*uint16)(unsafe.Pointer(&v.Data[0])), v.Len)[first:], rows)
		}
	case hasOffsets(v):
		*buf = batch.Vector{I: encoding.Resize(buf.I, len(rows))}
		ints, offsets, base, step := buf.I[:len(rows)], v.N[first:], v.I[0], v.I[1]
		for i, row := range rows {
			ints[i] = base + step*int64(offsets[row])
		}
	default:
		return nil, nil
	}

	if out.Type, out.Len = v.Type, len(rows); v.Valid != nil && v.Enc != batch.UUIDs {
		out.Valid = batch.GatherValid(v.Valid[first:], rows)
	}
	err := r.countCachedRead(page, v)
	r.counted = page
	return out, err
}

func takeCodes[T byte | uint16](dst []int32, codes []T, rows []int32) {
	dst = dst[:len(rows)]
	for i, row := range rows {
		dst[i] = int32(codes[row])
	}
}
