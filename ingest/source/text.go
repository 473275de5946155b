package source

import (
	"bytes"
	"io"
	"unicode/utf8"
)

// detectBOM returns the charset and length of a byte order mark.
func detectBOM(head []byte) (Charset, int) {
	switch {
	case bytes.HasPrefix(head, []byte{0xef, 0xbb, 0xbf}):
		return UTF8, 3
	case bytes.HasPrefix(head, []byte{0xff, 0xfe}):
		return UTF16LE, 2
	case bytes.HasPrefix(head, []byte{0xfe, 0xff}):
		return UTF16BE, 2
	}
	return "", 0
}

// Text transcodes a body to UTF-8.
type Text struct {
	Charset Charset
	Marked  bool  // the body starts with a byte order mark
	Skipped int64 // length of the UTF-8 byte order mark, which Read omits
	r       io.Reader
	src     []byte // read and not yet converted
	eof     error
	runeBuf [utf8.UTFMax]byte
	pending []byte // unread part of runeBuf
	decode  decoder
}

// NewText consumes the byte order mark and returns the text after it. If declared is empty, the mark selects the
// charset, with UTF-8 as the default. A UTF-8 mark overrides a declaration, which may be a source's outdated default.
func NewText(r io.Reader, declared Charset) (*Text, error) {
	head := make([]byte, 3)
	n, err := io.ReadFull(r, head)
	if err != nil && err != io.EOF && err != io.ErrUnexpectedEOF {
		return nil, err
	}

	head = head[:n]
	t := &Text{Charset: declared, r: r}
	marked, length := detectBOM(head)
	if marked != "" && (declared == "" || marked == UTF8 || isUTF16(declared) && isUTF16(marked)) {
		t.Charset, t.Marked = marked, true
		if marked == UTF8 {
			t.Skipped = int64(length)
		}
		head = head[length:]
	}

	if t.decode = newDecoder(t.Charset); t.decode == nil {
		t.Charset = UTF8
		t.r = io.MultiReader(bytes.NewReader(head), r)
		return t, nil
	}
	t.src = append(make([]byte, 0, 32<<10), head...)
	return t, nil
}

func isUTF16(c Charset) bool { return c == UTF16LE || c == UTF16BE }

// Read implements io.Reader.
func (t *Text) Read(p []byte) (int, error) {
	if t.decode == nil {
		return t.r.Read(p)
	}
	if len(t.pending) == 0 && len(p) < utf8.UTFMax { // p may be too small for a character
		n, err := t.convert(t.runeBuf[:])
		if err != nil {
			return 0, err
		}
		t.pending = t.runeBuf[:n]
	}

	if len(t.pending) > 0 {
		n := copy(p, t.pending)
		t.pending = t.pending[n:]
		return n, nil
	}
	return t.convert(p)
}

// convert fills p, which has room for a character.
func (t *Text) convert(p []byte) (int, error) {
	for {
		nd, ns := t.decode(p, t.src, t.eof != nil)
		t.src = t.src[:copy(t.src, t.src[ns:])]
		if nd > 0 {
			return nd, nil
		}
		if t.eof != nil {
			return 0, t.eof
		}
		n, err := t.r.Read(t.src[len(t.src):cap(t.src)])
		t.src = t.src[:len(t.src)+n]
		t.eof = err
	}
}

// utf16Decoder returns a decoder for big (1) or little (0) endian input. It emits a lone surrogate as three bytes and
// an odd final byte as 0xFF; neither is valid UTF-8.
func utf16Decoder(big int) decoder {
	unit := func(b []byte) rune { return rune(b[1-big])<<8 | rune(b[big]) }
	return func(dst, src []byte, final bool) (nd, ns int) {
		for len(src)-ns >= 2 && len(dst)-nd >= utf8.UTFMax {
			r, size := unit(src[ns:]), 2
			if r >= 0xd800 && r < 0xdc00 {
				if len(src)-ns < 4 && !final {
					break
				}
				if len(src)-ns >= 4 {
					if low := unit(src[ns+2:]); low >= 0xdc00 && low < 0xe000 {
						r, size = 0x10000+(r-0xd800)<<10+(low-0xdc00), 4
					}
				}
			}
			nd += encodeRune(dst[nd:], r)
			ns += size
		}

		if final && len(src)-ns == 1 && len(dst) > nd {
			dst[nd] = 0xff
			nd, ns = nd+1, ns+1
		}
		return nd, ns
	}
}

// encodeRune encodes r, surrogates too (utf8.EncodeRune would replace those).
func encodeRune(dst []byte, r rune) int {
	if r >= 0xd800 && r < 0xe000 {
		dst[0], dst[1], dst[2] = 0xe0|byte(r>>12), 0x80|byte(r>>6)&0x3f, 0x80|byte(r)&0x3f
		return 3
	}
	return utf8.EncodeRune(dst, r)
}
