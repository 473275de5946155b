package compression

import (
	"bytes"
	"encoding/binary"
	"sync"

	"github.com/klauspost/compress/huff0"
)

// recordReader decompresses the frames of RecordCompressor. A general decoder copies each record's common bytes from
// the record that it has just written, and stalls on its own stores.
type recordReader struct {
	huffman  huff0.Scratch
	literals []byte
	common   [maxMatch + 14]byte // a multiple of 16
	layout   RecordLayout
}

var recordReaders = sync.Pool{New: func() any { return new(recordReader) }}

// decompressRecords fills dst. It returns false for every frame that RecordCompressor would not write.
func decompressRecords(dst, src []byte) bool {
	src, ok := bytes.CutPrefix(src, appendFrameHeader(make([]byte, 0, 9), len(dst)))
	kind, head, src, last := cutBlock(src)
	if !ok || kind != blockRaw || last || len(head) > len(dst) {
		return false
	}

	r := recordReaders.Get().(*recordReader)
	defer recordReaders.Put(r)
	at := copy(dst, head)
	kind, block, src, last := cutBlock(src)
	if kind != blockCompressed || last || !r.readFirst(dst, at, block) {
		return false
	}

	for at += r.layout.Size; !last; {
		n := -1
		switch kind, block, src, last = cutBlock(src); {
		case kind == blockCompressed:
			n = r.readBlock(dst[at:], block)
		case kind == blockRaw && last && len(block) <= len(dst)-at:
			n = copy(dst[at:], block)
		}
		if n < 0 {
			return false
		}
		at += n
	}
	return at == len(dst) && len(src) == 0
}

// cutBlock splits off a raw or compressed block. kind is neither if there is none.
func cutBlock(src []byte) (kind int, block, rest []byte, last bool) {
	if len(src) < 3 {
		return -1, nil, nil, false
	}
	header := int(src[0]) | int(src[1])<<8 | int(src[2])<<16
	if src = src[3:]; header>>3 > len(src) {
		return -1, nil, nil, false
	}
	return header >> 1 & 3, src[:header>>3], src[header>>3:], header&1 == 1
}

// readFirst decodes the block of one record, which sets the layout, to dst[at:].
func (r *recordReader) readFirst(dst []byte, at int, block []byte) bool {
	if len(block) < 8 {
		return false
	}
	literals, common := int(block[0]>>3), int(block[len(block)-2])+minMatch
	f := RecordLayout{Size: literals + common, common: common}
	if literals > maxLiterals || common > maxMatch || len(block) != 1+literals+6 || f.Size > min(at, len(dst)-at) ||
		!bytes.Equal(block, appendFirstRecord(make([]byte, 0, 32), block[1:1+literals], f)) {
		return false
	}

	r.layout = f
	copy(r.common[:], dst[at-common:at])
	copy(dst[at:], block[1:1+literals])
	copy(dst[at+literals:], r.common[:common])
	return true
}

// readBlock decodes a block of records to the start of dst and returns their size, or -1.
func (r *recordReader) readBlock(dst, block []byte) int {
	if len(block) < 5 {
		return -1
	}
	sizes := uint64(binary.LittleEndian.Uint32(block)) | uint64(block[4])<<32
	f, total, stored := r.layout, int(sizes>>4&(1<<18-1)), int(sizes>>22)
	literals := f.Size - f.common
	n := total / literals
	if block = block[5:]; sizes&15 != literalsHuff|3<<2 || n == 0 || total%literals != 0 || n*f.Size > len(dst) ||
		stored > len(block) || !bytes.Equal(block[stored:], appendSequences(make([]byte, 0, 8), n, f)) {
		return -1
	}

	if r.literals == nil {
		r.literals = make([]byte, 1<<18+16)
	}
	table, packed, err := huff0.ReadTable(block[:stored], &r.huffman)
	if err != nil {
		return -1
	}
	if out, err := table.Decoder().Decompress4X(r.literals[:0:total], packed); err != nil || len(out) != total {
		return -1
	}
	r.interleave(dst[:n*f.Size], literals)
	return n * f.Size
}

// interleave fills dst with records. Moves of a fixed size overshoot, and the next one overwrites the excess.
func (r *recordReader) interleave(dst []byte, literals int) {
	at, from, size, short := 0, r.literals, r.layout.Size, r.layout.common <= 16
	literals %= 16
	for k := 0; at+16+len(r.common) <= len(dst); at, k = at+size, k+literals {
		out := (*[16 + len(r.common)]byte)(dst[at : at+16+len(r.common)])
		*(*[16]byte)(out[:]) = [16]byte(from[k : k+16])
		if short {
			*(*[16]byte)(out[literals:]) = [16]byte(r.common[:])
		} else {
			*(*[len(r.common)]byte)(out[literals:]) = r.common
		}
	}
	for from = from[at/size*literals:]; at < len(dst); at, from = at+size, from[literals:] {
		copy(dst[at:], from[:literals])
		copy(dst[at+literals:], r.common[:size-literals])
	}
}
