package encoding

import (
	"encoding/binary"
	"fmt"
	"math/bits"

	"github.com/parquet-go/bitpack"
)

// Hybrid incrementally decodes Parquet's RLE/bit-packing hybrid, so that a page of a million codes can be read or
// skipped a little at a time. The low bit of each run's header gives its kind. With a bit width of 2:
//
//	0a 03      RLE: 0x0a>>1 = 5 values, all 3
//	03 e4 1b   bit-packed: 0x03>>1 = 1 group of eight values, 0 1 2 3 3 2 1 0
//
// The input must have Padding bytes of spare capacity.
type Hybrid struct {
	body  []byte
	width uint
	left  int   // values left in the current run
	rle   bool  // the run is RLE, not bit-packed
	value int32 // value of an RLE run

	packed []byte // data of a bit-packed run
	at     int    // next value within packed
}

// Reset starts decoding body, whose values have the given bit width.
func (h *Hybrid) Reset(body []byte, width uint) {
	*h = Hybrid{body: body, width: width}
}

// nextRun advances to the next non-empty run.
func (h *Hybrid) nextRun() error {
	for h.left == 0 {
		head, n := binary.Uvarint(h.body)
		if n <= 0 {
			return fmt.Errorf("RLE data is truncated")
		}

		body := h.body[n:]
		if head&1 == 0 {
			size := int(h.width+7) / 8
			if head>>1 > 1<<31 || size > len(body) {
				return fmt.Errorf("a run of %d values in %d bytes", head>>1, len(body))
			}
			h.rle, h.left, h.value, h.body = true, int(head>>1), 0, body[size:]
			for i, b := range body[:size] {
				h.value |= int32(b) << (8 * i)
			}
			continue
		}

		if err := h.beginPacked(head>>1, body); err != nil {
			return err
		}
	}
	return nil
}

// beginPacked starts a bit-packed run of groups of eight values. Some writers omit the padding of a page's last run.
func (h *Hybrid) beginPacked(groups uint64, body []byte) error {
	if groups > 1<<28 {
		return fmt.Errorf("a run of %d groups", groups)
	}

	size, count := int(groups)*int(h.width), int(groups)*8
	if size > len(body) {
		size = len(body)
		count = size * 8 / int(h.width)
		if count == 0 {
			return fmt.Errorf("a bit-packed run is truncated")
		}
	}
	h.rle, h.left, h.at, h.packed, h.body = false, count, 0, body[:size], body[size:]
	return nil
}

// PeekRun reports whether the next n values are in one RLE run, and returns that run's value.
func (h *Hybrid) PeekRun(n int) (int32, bool) {
	if h.left == 0 && h.nextRun() != nil {
		return 0, false
	}
	return h.value, h.rle && h.left >= n
}

// Append decodes n values.
func (h *Hybrid) Append(dst []int32, n int) ([]int32, error) {
	dst = Reserve(dst, n)
	for n > 0 {
		if h.left == 0 {
			if err := h.nextRun(); err != nil {
				return dst, err
			}
		}

		k := min(n, h.left)
		if h.rle {
			dst = appendCopies(dst, h.value, k)
			h.left -= k
		} else {
			dst, k = h.unpack(dst, k)
		}
		n -= k
	}
	return dst, nil
}

// appendCopies appends n copies of v, for which dst has room.
func appendCopies[T byte | int32](dst []T, v T, n int) []T {
	dst = dst[:len(dst)+n]
	rest, eight := dst[len(dst)-n:], [8]T{v, v, v, v, v, v, v, v}
	for ; len(rest) >= len(eight); rest = rest[len(eight):] {
		*(*[8]T)(rest) = eight
	}
	for i := range rest {
		rest[i] = v
	}
	return dst
}

// unpack decodes up to n values of a bit-packed run and returns how many. If it starts inside a group of eight, it
// stops at the end of that group.
func (h *Hybrid) unpack(dst []int32, n int) ([]int32, int) {
	at := len(dst)
	if odd := h.at & 7; odd != 0 {
		var group [8]int32
		h.unpackAligned(group[:], h.at-odd)
		n = min(n, 8-odd)
		dst = append(dst, group[odd:odd+n]...)
	} else {
		dst = dst[:at+n]
		h.unpackAligned(dst[at:], h.at)
	}

	h.at += n
	h.left -= n
	return dst, n
}

// unpackAligned decodes values starting at a multiple of eight. Values past the end of a truncated run are garbage.
func (h *Hybrid) unpackAligned(dst []int32, from int) {
	if h.width == 0 {
		clear(dst)
		return
	}
	bitpack.Unpack(dst, h.packed[from/8*int(h.width):], h.width)
}

// Skip discards the next n values.
func (h *Hybrid) Skip(n int) error {
	for n > 0 {
		if h.left == 0 {
			if err := h.nextRun(); err != nil {
				return err
			}
		}
		k := min(n, h.left)
		h.left -= k
		h.at += k
		n -= k
	}
	return nil
}

// AppendLevels decodes n levels of one bit as bytes of 0 and 1, and counts the ones.
func (h *Hybrid) AppendLevels(dst []byte, n int) (out []byte, ones int, err error) {
	dst = Reserve(dst, n)
	for n > 0 {
		if h.left == 0 {
			if err := h.nextRun(); err != nil {
				return dst, ones, err
			}
		}

		k, at := min(n, h.left), len(dst)
		dst = dst[:at+k]
		if h.rle {
			appendCopies(dst[:at], byte(h.value&1), k)
			ones += k * int(h.value&1)
		} else {
			ones += spreadBits(dst[at:], h.packed, h.at)
			h.at += k
		}
		h.left -= k
		n -= k
	}
	return dst, ones, nil
}

// SkipLevels discards n one-bit levels and returns how many of them are 1.
func (h *Hybrid) SkipLevels(n int) (ones int, err error) {
	for n > 0 {
		if h.left == 0 {
			if err := h.nextRun(); err != nil {
				return ones, err
			}
		}

		k := min(n, h.left)
		if h.rle {
			ones += k * int(h.value&1)
		} else {
			ones += countBits(h.packed, h.at, k)
			h.at += k
		}
		h.left -= k
		n -= k
	}
	return ones, nil
}

// countBits counts the ones in bits [at, at+n).
func countBits(packed []byte, at, n int) (ones int) {
	for ; n > 0 && at&7 != 0; n-- {
		ones += int(packed[at>>3] >> (at & 7) & 1)
		at++
	}

	p := packed[at>>3:]
	for ; n >= 64; n -= 64 {
		ones += bits.OnesCount64(binary.LittleEndian.Uint64(p))
		p = p[8:]
	}

	for ; n >= 8; n -= 8 {
		ones += bits.OnesCount8(p[0])
		p = p[1:]
	}

	if n > 0 {
		ones += bits.OnesCount8(p[0] & (1<<n - 1))
	}
	return ones
}

// spreadBits expands the bits starting at bit at into one byte each and counts the ones.
func spreadBits(dst, packed []byte, at int) (ones int) {
	i := 0
	for ; i < len(dst) && (at+i)&7 != 0; i++ {
		dst[i] = packed[(at+i)>>3] >> ((at + i) & 7) & 1
		ones += int(dst[i])
	}

	for ; i+8 <= len(dst); i += 8 {
		// The multiplication moves bit k to bit 8k.
		b := uint64(packed[(at+i)>>3])
		w := (b&0x7f)*0x0002_0408_1020_4081&0x0101_0101_0101_0101 | b>>7<<56
		binary.LittleEndian.PutUint64(dst[i:], w)
		ones += int(w * 0x0101_0101_0101_0101 >> 56)
	}

	for ; i < len(dst); i++ {
		dst[i] = packed[(at+i)>>3] >> ((at + i) & 7) & 1
		ones += int(dst[i])
	}
	return ones
}

// Padding is the spare capacity that Hybrid's input needs, because the bit unpacker reads past its end.
const Padding = 64
