package csvscan

import (
	"encoding/binary"
	"math/bits"
)

// index holds bitmaps with one bit per input byte: ends marks the separators (delimiter, LF, CR), lines only LF and CR,
// and quotes the quotes. It is built for a whole chunk, 64 bytes at a time, before scanning. Separators inside quotes
// are marked too:
//
//	data    ab,"c,d",e
//	ends    0010010010
//	quotes  0001000100
type index struct {
	ends, quotes, lines []uint64
	scalar              bool // disables SIMD, for differential tests
}

// byteClasses records which special bytes occur in the data.
type byteClasses uint8

const (
	hasHigh byteClasses = 1 << iota // bytes from 0x80
	hasNUL
)

const (
	block = 64
	ones  = 0x0101010101010101
	lows  = 0x7f7f7f7f7f7f7f7f
	highs = 0x8080808080808080
	// gather moves bit 8i of a word to bit 56+i.
	gather = 0x0102040810204080
)

// build indexes data. Bits past its end are zero.
func (x *index) build(data []byte, delimiter, quote byte) byteClasses {
	n := (len(data) + block - 1) / block
	if cap(x.ends) < n {
		x.ends, x.quotes = make([]uint64, n, n+n/8), make([]uint64, n, n+n/8)
		x.lines = make([]uint64, n, n+n/8)
	}

	x.ends, x.quotes, x.lines = x.ends[:n], x.quotes[:n], x.lines[:n]
	whole := len(data) / block
	found := x.markBlocks(data[:whole*block], delimiter, quote, 0)
	if rest := data[whole*block:]; len(rest) > 0 {
		var last [block]byte
		for i := range last {
			last[i] = ' '
		}
		copy(last[:], rest)
		found |= x.markBlocks(last[:], delimiter, quote, whole)
		x.ends[whole] &= 1<<len(rest) - 1
		x.quotes[whole] &= 1<<len(rest) - 1
	}
	return found
}

// markBlocks indexes whole blocks, starting at bitmap word at.
func (x *index) markBlocks(data []byte, delimiter, quote byte, at int) byteClasses {
	n := len(data) / block
	if n == 0 {
		return 0
	}
	ends, quotes, lines := x.ends[at:at+n], x.quotes[at:at+n], x.lines[at:at+n]
	if x.scalar || !haveSIMD {
		return markScalar(data, delimiter, quote, ends, quotes, lines)
	}
	return markSIMD(data, delimiter, quote, ends, quotes, lines)
}

func countBits(words []uint64) (n int) {
	for _, w := range words {
		n += bits.OnesCount64(w)
	}
	return n
}

// nextEnd returns the position of the first separator at or after from, or size if there is none.
func (x *index) nextEnd(from, size int) int { return nextSetBit(x.ends, from, size) }

// nextQuote is like nextEnd for quotes.
func (x *index) nextQuote(from, size int) int { return nextSetBit(x.quotes, from, size) }

func nextSetBit(words []uint64, from, size int) int {
	w := from / block
	if w >= len(words) {
		return size
	}
	for m := words[w] &^ (1<<(from%block) - 1); ; m = words[w] {
		if m != 0 {
			return w*block + bits.TrailingZeros64(m)
		}
		if w++; w == len(words) {
			return size
		}
	}
}

// markScalar is the portable version of markSIMD. It processes eight bytes at a time.
func markScalar(data []byte, delimiter, quote byte, ends, quotes, lines []uint64) (found byteClasses) {
	d, q := ones*uint64(delimiter), ones*uint64(quote)
	high, zero := uint64(0), uint64(0)
	for b := range ends {
		in := data[b*block : (b+1)*block : (b+1)*block]
		var e, k, l uint64
		for i := 0; i < block; i += 8 {
			w := binary.LittleEndian.Uint64(in[i:])
			high |= w
			zero |= ^nonzero(w)
			l |= (^(nonzero(w^ones*'\n') & nonzero(w^ones*'\r')) & highs >> 7 * gather >> 56) << uint(i)
			e |= (^nonzero(w^d) & highs >> 7 * gather >> 56) << uint(i)
			k |= (^nonzero(w^q) & highs >> 7 * gather >> 56) << uint(i)
		}
		ends[b], quotes[b], lines[b] = e|l, k, l
	}

	if high&highs != 0 {
		found |= hasHigh
	}
	if zero&highs != 0 {
		found |= hasNUL
	}
	return found
}

// nonzero sets the high bit of every byte that is not zero, exactly: no carry crosses bytes. Other bits are noise.
func nonzero(w uint64) uint64 { return w&lows + lows | w }
