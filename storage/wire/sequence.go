package wire

import (
	"encoding/binary"
	"math"
	"unsafe"
)

// NoLimit is the limit of a list that only the size of the input bounds.
const NoLimit = math.MaxInt

// Raw codes exactly len(p) bytes with no length prefix, such as an ID: w.Raw(id[:]).
func (w *Codec) Raw(p []byte) {
	switch {
	case !w.reading:
		w.buf = append(w.buf, p...)
	case w.Remaining() >= len(p):
		w.off += copy(p, w.Rest())
	default:
		clear(p)
		w.failTruncated(len(p))
	}
}

// String codes *p with a length prefix.
func (w *Codec) String(p *string) {
	if !w.reading {
		w.buf = binary.AppendUvarint(w.buf, uint64(len(*p)))
		w.buf = append(w.buf, *p...)
		return
	}

	if b := w.nextPrefixed(); w.zeroCopy && len(b) > 0 {
		*p = unsafe.String(&b[0], len(b))
	} else {
		*p = string(b)
	}
}

// OwnedString is like String, but the decoded string never points into the input.
func (w *Codec) OwnedString(p *string) {
	if w.reading {
		*p = string(w.nextPrefixed())
	} else {
		w.String(p)
	}
}

// Bytes codes *p with a length prefix. The decoded slice points into the input.
func (w *Codec) Bytes(p *[]byte) {
	if w.reading {
		*p = w.nextPrefixed()
		return
	}

	w.buf = binary.AppendUvarint(w.buf, uint64(len(*p)))
	w.buf = append(w.buf, *p...)
}

func (w *Codec) nextPrefixed() []byte {
	n, ok := w.shortUvarint()
	if !ok {
		n = w.longUvarint()
	}
	return w.Next(int(min(n, math.MaxInt)))
}

// Count codes the length of a list and returns it. A writer writes n. A reader ignores n, and rejects a length that
// exceeds limit or that the remaining input cannot hold at minBytes (at least 1) per element.
func (w *Codec) Count(n, minBytes, limit int) int {
	Uvarint(w, &n)
	if !w.reading {
		return n
	}

	// Checking n alone first keeps the product from overflowing.
	if left := w.Remaining(); n > min(limit, left) || n*minBytes > left {
		w.Failf("list of length %d is too long", n)
		return 0
	}
	return n
}

// Slice codes the length of *p like Count and returns the slice, whose elements the caller then codes in order. A
// reader first sets *p to a new slice of zero values, or to nil if the list is empty.
func Slice[S ~[]E, E any](w *Codec, p *S, minBytes, limit int) S {
	n := w.Count(len(*p), minBytes, limit)
	if w.reading {
		*p = nil
		if n > 0 {
			*p = make(S, n)
		}
	}
	return *p
}

// ReuseSlice is like Slice, but a reader overwrites the existing backing array if it is large enough.
func ReuseSlice[S ~[]E, E any](w *Codec, p *S, minBytes, limit int) S {
	n := w.Count(len(*p), minBytes, limit)
	switch {
	case !w.reading:
	case n > cap(*p):
		*p = make(S, n)
	default:
		*p = (*p)[:n]
		clear(*p)
	}
	return *p
}

// listPrealloc is the most elements that List allocates before it has decoded any.
const listPrealloc = 64

// List codes the length of *p like Count, then each element with elem. Unlike Slice, a reader grows the list as it
// goes and stops at the first error. Use it in recursive formats, where every level could claim the whole input.
func List[S ~[]E, E any](w *Codec, p *S, minBytes, limit int, elem func(*E)) {
	n := w.Count(len(*p), minBytes, limit)
	if !w.reading {
		for i := range *p {
			elem(&(*p)[i])
		}
		return
	}

	var list S
	if n > 0 {
		list = make(S, 0, min(n, listPrealloc))
	}
	for i := 0; i < n && w.err == nil; i++ {
		var zero E
		list = append(list, zero)
		elem(&list[i])
	}
	*p = list
}

// Optional codes whether *p is non-nil and reports it; if so, the caller then codes **p. A reader first sets *p to a
// new zero value, or to nil.
func Optional[T any](w *Codec, p **T) bool {
	present := *p != nil
	w.Bool(&present)
	if w.reading {
		*p = nil
		if present {
			*p = new(T)
		}
	}
	return present
}
