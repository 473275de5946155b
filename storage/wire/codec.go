package wire

import (
	"fmt"
	"unsafe"
)

// Codec writes fields to a buffer or reads them from one.
type Codec struct {
	buf      []byte // the output so far, or the whole input
	off      int    // read position
	err      error
	reading  bool
	zeroCopy bool // buf is the memory of a string, so decoded strings may point into it
}

// NewWriter returns a Codec that appends to dst.
func NewWriter(dst []byte) *Codec { return &Codec{buf: dst} }

// NewReader returns a Codec that reads src. Decoded strings are copies.
func NewReader(src []byte) *Codec { return &Codec{buf: src, reading: true} }

// NewStringReader returns a Codec that reads src without copying: decoded strings are substrings of src and keep it
// alive. Byte slices obtained from it must not be modified.
func NewStringReader(src string) *Codec {
	return &Codec{buf: unsafe.Slice(unsafe.StringData(src), len(src)), reading: true, zeroCopy: true}
}

// Reading reports whether w decodes.
func (w *Codec) Reading() bool { return w.reading }

// Output returns a writer's buffer: dst followed by everything written.
func (w *Codec) Output() []byte { return w.buf }

// Append writes bytes that are already encoded. It is for writers only.
func (w *Codec) Append(b ...byte) { w.buf = append(w.buf, b...) }

// Offset returns the number of bytes a reader has consumed.
func (w *Codec) Offset() int { return w.off }

// Remaining returns the number of bytes a reader has left: 0 after an error.
func (w *Codec) Remaining() int { return len(w.buf) - w.off }

// Rest returns a reader's remaining input without consuming it.
func (w *Codec) Rest() []byte { return w.buf[w.off:] }

// Next consumes n bytes of a reader and returns them without copying. It fails and returns nil if fewer remain.
func (w *Codec) Next(n int) []byte {
	if n < 0 || n > w.Remaining() {
		w.failTruncated(n)
		return nil
	}

	w.off += n
	return w.buf[w.off-n : w.off : w.off]
}

// Err returns the first error.
func (w *Codec) Err() error { return w.err }

// End returns the first error. For a reader, unconsumed input is an error too.
func (w *Codec) End() error {
	if w.reading && w.Remaining() > 0 {
		w.Failf("trailing data of length %d", w.Remaining())
	}
	return w.err
}

// Fail records err, unless it is nil or an error is already recorded. A reader discards its remaining input; a writer
// carries on.
func (w *Codec) Fail(err error) {
	if err == nil || w.err != nil {
		return
	}

	w.err = err
	if w.reading {
		w.off = len(w.buf)
	}
}

// Failf is Fail with a formatted error. A reader prefixes its position.
func (w *Codec) Failf(format string, args ...any) {
	if w.err != nil {
		return
	}

	err := fmt.Errorf(format, args...)
	if w.reading {
		err = fmt.Errorf("at byte %d: %w", w.off, err)
	}
	w.Fail(err)
}

func (w *Codec) failTruncated(need int) {
	if w.err == nil {
		w.Failf("input is truncated: field of length %d, %d left", need, w.Remaining())
	}
}
