package protocol

import (
	"bytes"
	"encoding/binary"

	"github.com/assaydb/assay/storage/wire"
)

// reader reads the fields of a payload. After an error, which sticks, fields are zero.
type reader struct{ *wire.Codec }

func newReader(payload []byte) reader { return reader{wire.NewReader(payload)} }

func (r reader) fixed(size int) uint64 { return littleEndian(r.Next(size)) }

// length reads a length-encoded integer.
func (r reader) length() uint64 {
	switch first := r.fixed(1); first {
	case 0xfc:
		return r.fixed(2)
	case 0xfd:
		return r.fixed(3)
	case 0xfe:
		return r.fixed(8)
	default:
		return first
	}
}

// text reads a length-encoded string.
func (r reader) text() []byte { return r.Next(int(r.length())) }

// terminated reads up to a zero byte or the end.
func (r reader) terminated() string {
	text, _, _ := bytes.Cut(r.Rest(), []byte{0})
	r.Next(min(len(text)+1, r.Remaining()))
	return string(text)
}

func (r reader) check() error {
	if r.Err() != nil {
		return Malformed(r.Err().Error())
	}
	return nil
}

// CutID splits off the statement or connection ID with which some commands begin. It is 0 if missing.
func CutID(body []byte) (id uint32, rest []byte) {
	if len(body) < 4 {
		return 0, nil
	}
	return binary.LittleEndian.Uint32(body), body[4:]
}

func littleEndian(b []byte) uint64 {
	var padded [8]byte
	copy(padded[:], b)
	return binary.LittleEndian.Uint64(padded[:])
}

func appendFixed(dst []byte, n uint64, size int) []byte {
	return binary.LittleEndian.AppendUint64(dst, n)[:len(dst)+size]
}

func appendLength(dst []byte, n uint64) []byte {
	switch {
	case n < 0xfb:
		return append(dst, byte(n))
	case n < 1<<16:
		return appendFixed(append(dst, 0xfc), n, 2)
	case n < 1<<24:
		return appendFixed(append(dst, 0xfd), n, 3)
	}
	return appendFixed(append(dst, 0xfe), n, 8)
}

func appendText[T string | []byte](dst []byte, text T) []byte {
	return append(appendLength(dst, uint64(len(text))), text...)
}
