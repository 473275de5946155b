package compression

import (
	"encoding/binary"
	"math/bits"

	"github.com/klauspost/compress/huff0"
)

// RecordCompressor writes standard zstd frames (RFC 8878) for strings of equal length with common bytes, such as
// identifiers:
//
//	P000123456 P000654321 P000222333
//	^^^^       ^^^^       ^^^^          size 10, 4 common bytes
//
// Every zstd sequence is then the same, "6 literals, then a match of length 4 at offset 10". No match search is needed,
// and RLE mode encodes the sequences in zero bits. The frames are about a quarter smaller than the general encoder's
// and several times faster to produce.
type RecordCompressor struct {
	huffman  huff0.Scratch
	literals []byte
}

// RecordLayout describes the bytes that the strings of a page have in common.
type RecordLayout struct {
	Size   int // length of each string; 0 if the page has no usable layout
	common int // length of the run of common bytes
	end    int // offset at which the run ends; less than common if it starts in the previous string
}

const (
	minRecords       = 1024 // smaller pages use the general encoder
	minMatch         = 3    // zstd's minimum match length
	maxMatch         = 34   // longest match whose code needs no extra bits
	maxLiterals      = 15   // longest literal run whose code needs no extra bits
	zstdBlock        = 128 << 10
	frameMagic       = 0xFD2FB528
	frameDescriptor  = 2<<6 | 1<<5 // four-byte content size, single segment
	blockRaw         = 0
	blockCompressed  = 2
	literalsRaw      = 0
	literalsHuff     = 2
	sequenceModesRLE = 1<<6 | 1<<4 | 1<<2 // RLE mode for literal lengths, offsets and match lengths
)

// DetectLayout returns the layout of strings [from, to).
func DetectLayout(off []uint32, data []byte, from, to int) (f RecordLayout) {
	size := int(off[from+1] - off[from])
	if to-from < minRecords || size <= minMatch || size > maxMatch+maxLiterals {
		return f
	}

	for i := from; i < to; i++ {
		if int(off[i+1]-off[i]) != size {
			return f
		}
	}

	// Most pages without a layout show it in their first strings.
	text := data[off[from]:off[to]]
	if layoutOf(text[:16*size], size).Size == 0 {
		return f
	}
	return layoutOf(text, size)
}

// differences returns, for each position, the bits in which some string differs from the first.
func differences(text []byte, size int) (differs [maxMatch + maxLiterals + 8]byte) {
	for k := 0; k < size; k += 8 {
		first, word, at := binary.LittleEndian.Uint64(text[k:]), uint64(0), k
		for ; at+8 <= len(text); at += size {
			word |= binary.LittleEndian.Uint64(text[at:at+8]) ^ first
		}
		binary.LittleEndian.PutUint64(differs[k:], word)
	}
	for at := len(text) - 8; at < len(text); at++ {
		differs[at%size] |= text[at] ^ text[at%size]
	}
	return differs
}

// layoutOf returns the layout of at least 16 concatenated strings of one size.
func layoutOf(text []byte, size int) (f RecordLayout) {
	differs := differences(text, size)

	// Find the longest run of common bytes, which may wrap around into the next string.
	run := 0
	for k := range 2 * size {
		if run++; differs[k%size] != 0 {
			run = 0
		}
		if run > f.common && run < size {
			f.common, f.end = run, k%size+1
		}
	}

	f.common = min(f.common, maxMatch)
	if f.common < minMatch || size-f.common > maxLiterals {
		return RecordLayout{}
	}
	f.Size = size
	return f
}

// Compress appends a frame for src, whose last texts bytes are strings with layout f. It returns false if the caller
// should use the general encoder instead.
func (p *RecordCompressor) Compress(dst, src []byte, texts int, f RecordLayout) ([]byte, bool) {
	head := len(src) - texts + f.end // through the first complete run of common bytes
	if f.end < f.common {
		head += f.Size // the first string has only part of the run
	}

	literals := f.Size - f.common
	dst = appendFrameHeader(dst, len(src))
	if head > zstdBlock {
		return dst, false
	}

	dst = append(appendBlockHeader(dst, blockRaw, head, false), src[:head]...)
	src = src[head:]
	dst = appendFirstRecord(appendBlockHeader(dst, blockCompressed, 1+literals+6, false), src[:literals], f)
	src = src[f.Size:]
	for len(src) > 0 {
		n := min(len(src)/f.Size, zstdBlock/f.Size)
		if n == 0 {
			return append(appendBlockHeader(dst, blockRaw, len(src), true), src...), true
		}
		var ok bool
		if dst, ok = p.appendBlock(dst, src[:n*f.Size], n, f, len(src) == n*f.Size); !ok {
			return dst, false
		}
		src = src[n*f.Size:]
	}
	return dst, true
}

func appendFrameHeader(dst []byte, size int) []byte {
	dst = binary.LittleEndian.AppendUint32(dst, frameMagic)
	return binary.LittleEndian.AppendUint32(append(dst, frameDescriptor), uint32(size))
}

// appendFirstRecord appends a block's content whose match has an explicit offset, the record size. Later matches use
// the repeat offset.
func appendFirstRecord(dst, literals []byte, f RecordLayout) []byte {
	dst = append(append(dst, byte(literalsRaw|len(literals)<<3)), literals...)
	offset := uint(f.Size + 3)
	code := bits.Len(offset) - 1

	// Sequences section: count, modes, the three codes, and the offset's extra bits followed by the end marker.
	return append(dst, 1, sequenceModesRLE, byte(len(literals)), byte(code), byte(f.common-minMatch), byte(offset))
}

// appendBlock appends a compressed block of n records.
func (p *RecordCompressor) appendBlock(dst, src []byte, n int, f RecordLayout, last bool) ([]byte, bool) {
	literals := f.Size - f.common
	p.literals = p.literals[:0]
	for at := 0; at < len(src); at += f.Size {
		p.literals = append(p.literals, src[at:at+literals]...)
	}

	var sequences [8]byte
	return p.appendHuffmanBlock(dst, p.literals, appendSequences(sequences[:0], n, f), last)
}

// appendHuffmanBlock appends a compressed block, given its literals and its encoded sequences section. It appends
// nothing and returns false if the literals are too short or incompressible.
func (p *RecordCompressor) appendHuffmanBlock(dst, literals, sequences []byte, last bool) ([]byte, bool) {
	p.huffman.Reuse = huff0.ReusePolicyNone
	packed, _, err := huff0.Compress4X(literals, &p.huffman)
	if err != nil {
		return dst, false
	}

	at := len(dst)
	dst = append(dst, 0, 0, 0) // block header, filled in below
	// Literals section header: type, size format, and two 18-bit sizes.
	sizes := uint64(literalsHuff|3<<2) | uint64(len(literals))<<4 | uint64(len(packed))<<22
	dst = append(dst, byte(sizes), byte(sizes>>8), byte(sizes>>16), byte(sizes>>24), byte(sizes>>32))
	dst = append(append(dst, packed...), sequences...)
	appendBlockHeader(dst[:at], blockCompressed, len(dst)-at-3, last)
	return dst, true
}

// appendSequences appends the sequences section for n records.
func appendSequences(dst []byte, n int, f RecordLayout) []byte {
	switch {
	case n < 128:
		dst = append(dst, byte(n))
	case n < 0x7F00:
		dst = append(dst, byte(n>>8+128), byte(n))
	default:
		dst = append(dst, 255, byte(n-0x7F00), byte((n-0x7F00)>>8))
	}

	const repeatOffset, endMarker = 0, 1
	return append(dst, sequenceModesRLE, byte(f.Size-f.common), repeatOffset, byte(f.common-minMatch), endMarker)
}

func appendBlockHeader(dst []byte, kind, size int, last bool) []byte {
	x := kind<<1 | size<<3
	if last {
		x |= 1
	}
	return append(dst, byte(x), byte(x>>8), byte(x>>16))
}
