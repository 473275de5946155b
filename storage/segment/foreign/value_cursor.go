package foreign

import (
	"encoding/binary"
	"fmt"
	"math"

	"github.com/parquet-go/parquet-go/format"

	"github.com/parquet-go/parquet-go/encoding/bytestreamsplit"

	"github.com/assaydb/assay/storage/segment/encoding"
)

// valueKind says how a valueCursor advances.
type valueKind uint8

const (
	valueCodes   valueKind = iota
	valueFixed             // PLAIN, of one width
	valueTexts             // PLAIN byte arrays
	valueBits              // PLAIN booleans
	valueRuns              // RLE booleans
	valueDecoded           // decoded up front, because the encoding cannot be resumed
)

// valueCursor iterates over the non-NULL values of one stored page.
type valueCursor struct {
	kind    valueKind
	column  *Column
	body    []byte
	at      int // byte offset in body; a value index for valueBits and valueDecoded
	left    int
	codes   encoding.Hybrid
	decoded encoding.Values
	scratch decodeScratch
}

// decodeScratch holds reusable buffers for decoding whole pages.
type decodeScratch struct {
	long  []int64
	texts []byte
	ends  []uint32
	fixed []byte
	bits  []int32
}

// maxPageValues limits pages that are decoded up front, since a few bytes can encode any number of equal deltas.
const maxPageValues = 1 << 24

// begin positions the cursor at the start of a page of n values.
func (v *valueCursor) begin(col *Column, enc format.Encoding, body []byte, n int) error {
	v.column, v.body, v.at, v.left = col, body, 0, n
	switch enc {
	case format.RLEDictionary, plainDictionary:
		v.kind = valueCodes
		return v.beginCodes(n)
	case format.Plain:
		return v.beginPlain(n)
	case format.RLE:
		return v.beginBooleans()
	}

	v.kind = valueDecoded
	v.decoded.Reset()
	if n == 0 {
		return nil
	}
	if n > maxPageValues {
		return fmt.Errorf("a page of %d values in encoding %d, which is decoded as a whole: the limit "+
			"max_page_values is %d", n, enc, maxPageValues)
	}
	if err := v.decode(enc, n); err != nil {
		return err
	}

	if got := v.decoded.Len(col.Type.Class()); got != n {
		return fmt.Errorf("%d values, expected %d", got, n)
	}
	return nil
}

func (v *valueCursor) beginCodes(n int) error {
	if n == 0 {
		v.codes.Reset(nil, 0)
		return nil
	}
	if len(v.body) == 0 || v.body[0] > 32 {
		return fmt.Errorf("codes without a bit width")
	}
	v.codes.Reset(v.body[1:], uint(v.body[0]))
	return nil
}

func (v *valueCursor) beginPlain(n int) error {
	switch {
	case v.column.conv == fromBool:
		v.kind = valueBits
		if len(v.body) < (n+7)/8 {
			return fmt.Errorf("%d bytes for %d booleans", len(v.body), n)
		}
	case v.column.width > 0:
		v.kind = valueFixed
		if len(v.body) != n*v.column.width {
			return fmt.Errorf("%d bytes for %d values of %d", len(v.body), n, v.column.width)
		}
	default:
		v.kind = valueTexts
		if len(v.body) < 4*n {
			return fmt.Errorf("%d bytes for %d texts", len(v.body), n)
		}
	}
	return nil
}

// beginBooleans reads RLE booleans: four bytes of length, then runs of one bit.
func (v *valueCursor) beginBooleans() error {
	v.kind = valueRuns
	if v.column.conv != fromBool || len(v.body) < 4 ||
		uint64(binary.LittleEndian.Uint32(v.body)) > uint64(len(v.body)-4) {
		return fmt.Errorf("RLE on a column that is not boolean, or with a wrong length")
	}
	v.codes.Reset(v.body[4:4+binary.LittleEndian.Uint32(v.body)], 1)
	return nil
}

// append converts the next n values. Dictionary codes are read from v.codes instead.
func (v *valueCursor) append(p *encoding.Values, n int) (err error) {
	if n > v.left {
		return fmt.Errorf("%d values, but only %d remain", n, v.left)
	}

	v.left -= n
	switch v.kind {
	case valueFixed:
		raw := v.body[v.at : v.at+n*v.column.width]
		v.at += len(raw)
		return v.column.appendFixed(p, raw, n)
	case valueTexts:
		used, err := v.column.appendTexts(p, v.body[v.at:], n)
		v.at += used
		return err
	case valueBits:
		for i := v.at; i < v.at+n; i++ {
			p.Ints = append(p.Ints, int64(v.body[i>>3]>>(i&7)&1))
		}
		v.at += n
	case valueRuns:
		if v.scratch.bits, err = v.codes.Append(v.scratch.bits[:0], n); err != nil {
			return err
		}
		for _, b := range v.scratch.bits {
			p.Ints = append(p.Ints, int64(b&1))
		}
	case valueDecoded:
		p.AppendFrom(&v.decoded, v.column.Type.Class(), v.at, n)
		v.at += n
		return p.CheckTextLimit()
	case valueCodes:
		return fmt.Errorf("BUG: dictionary codes read as values")
	}
	return nil
}

// skip discards the next n values.
func (v *valueCursor) skip(n int) (err error) {
	if n > v.left {
		return fmt.Errorf("%d values, but only %d remain", n, v.left)
	}

	v.left -= n
	switch v.kind {
	case valueCodes, valueRuns:
		return v.codes.Skip(n)
	case valueFixed:
		v.at += n * v.column.width
	case valueTexts:
		used, err := skipTexts(v.body[v.at:], n)
		v.at += used
		return err
	default:
		v.at += n
	}
	return nil
}

// decode decodes the whole page into v.decoded.
func (v *valueCursor) decode(enc format.Encoding, n int) error {
	switch {
	case enc == format.DeltaBinaryPacked &&
		(v.column.physical == format.Int32 || v.column.physical == format.Int64):
		return v.decodeDelta(n)
	case enc == format.DeltaLengthByteArray && v.column.physical == format.ByteArray:
		return v.decodeDeltaLength(n)
	case enc == format.DeltaByteArray &&
		(v.column.physical == format.ByteArray || v.column.physical == format.FixedLenByteArray):
		return v.decodeDeltaBytes(n)
	case enc == format.ByteStreamSplit && v.column.width > 0:
		return v.decodeSplit(n)
	}
	return fmt.Errorf("the encoding %d is unknown for physical type %d", enc, v.column.physical)
}

// decodeDelta decodes 32-bit columns in 64 bits and truncates the values. Some writers compute unsigned deltas and
// others let them wrap, but all agree modulo 2^32.
func (v *valueCursor) decodeDelta(n int) error {
	out := encoding.Resize(v.decoded.Ints, n)
	if _, err := encoding.DecodeDelta(out, v.body); err != nil {
		return err
	}
	if v.decoded.Ints = out; v.column.physical == format.Int32 {
		encoding.Widen32(out, out, v.column.conv == fromUint32)
	}
	return v.column.normalizeInts(out)
}

func (v *valueCursor) decodeDeltaLength(n int) (err error) {
	s := &v.scratch
	s.long = encoding.Resize(s.long, n)
	if s.texts, s.ends, err = encoding.DecodeDeltaLengths(s.texts, s.ends, s.long, v.body); err != nil {
		return err
	}
	return v.convertTexts(n)
}

// convertTexts converts the n byte arrays in scratch.
func (v *valueCursor) convertTexts(n int) error {
	s := &v.scratch
	if len(s.ends) != n+1 || int(s.ends[n]) > len(s.texts) {
		return fmt.Errorf("%d texts, expected %d", len(s.ends)-1, n)
	}
	if v.column.conv == fromText {
		v.decoded.Off = append(v.decoded.Off[:0], s.ends...)
		v.decoded.Data = append(v.decoded.Data[:0], s.texts[:s.ends[n]]...)
		return v.decoded.CheckText(0, n)
	}

	for i := range n {
		if err := v.column.appendBytes(&v.decoded, s.texts[s.ends[i]:s.ends[i+1]]); err != nil {
			return err
		}
	}
	return nil
}

// decodeDeltaBytes decodes DELTA_BYTE_ARRAY: prefix lengths, suffix lengths, suffixes. It does not use parquet-go
// because repeated prefixes can expand without limit, so the output size must be checked as it grows.
func (v *valueCursor) decodeDeltaBytes(n int) (err error) {
	s := &v.scratch
	s.long = encoding.Resize(s.long, 2*n)
	prefixes, suffixes := s.long[:n], s.long[n:]
	rest, err := encoding.DecodeDelta(prefixes, v.body)
	if err == nil {
		rest, err = encoding.DecodeDelta(suffixes, rest)
	}
	if err != nil {
		return err
	}

	s.texts, s.ends = s.texts[:0], append(s.ends[:0], 0)
	last := 0
	for i := range n {
		p, k := int(int32(prefixes[i])), int(int32(suffixes[i]))
		if p < 0 || k < 0 || p > len(s.texts)-last || k > len(rest) || len(s.texts)+p+k > encoding.MaxTextBytes {
			return fmt.Errorf("a text of a prefix of %d and a suffix of %d bytes, %d are left", p, k, len(rest))
		}
		at := len(s.texts)
		s.texts = append(s.texts, s.texts[last:last+p]...)
		s.texts = append(s.texts, rest[:k]...)
		rest, last = rest[k:], at
		s.ends = append(s.ends, uint32(len(s.texts)))
		if v.column.width > 0 && p+k != v.column.width {
			return fmt.Errorf("a value of %d bytes, expected %d", p+k, v.column.width)
		}
	}
	return v.convertTexts(n)
}

func (v *valueCursor) decodeSplit(n int) (err error) {
	w := v.column.width
	if len(v.body) != n*w {
		return fmt.Errorf("%d bytes for %d values of %d", len(v.body), n, w)
	}

	var enc bytestreamsplit.Encoding
	s := &v.scratch
	if s.fixed, err = enc.DecodeFixedLenByteArray(encoding.Resize(s.fixed, len(v.body))[:0], v.body, w); err != nil {
		return err
	}
	if len(s.fixed) != n*w || n > math.MaxInt32 {
		return fmt.Errorf("%d bytes for %d values of %d", len(s.fixed), n, w)
	}
	return v.column.appendFixed(&v.decoded, s.fixed, n)
}
