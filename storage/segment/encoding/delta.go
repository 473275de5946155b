package encoding

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
)

// DELTA_BINARY_PACKED stores the differences between neighbours, less the smallest one of their block:
//
//	header   values per block, miniblocks per block, count, first value
//	block    smallest difference, a bit width per miniblock, the bit-packed miniblocks
//
// parquet-go unpacks, adds and copies in three passes, and does not say where the data ends.

const (
	maxDeltaBlock = 1 << 20
	maxWordWidth  = 57 // wider values may straddle nine bytes
	// deltaGroup values are unpacked at a time. Their byte offsets fit a uint8, so the loads need no bounds checks.
	deltaGroup = 32
)

type deltaWindow = [deltaGroup*8 + 8]byte

var errDeltasTruncated = errors.New("delta blocks are truncated")

// DecodeDelta decodes exactly len(dst) values and returns what follows them. Sums wrap around, so the values of a
// 32-bit column are right once truncated.
func DecodeDelta(dst []int64, body []byte) (rest []byte, err error) {
	var header [3]uint64
	for i := range header {
		v, n := binary.Uvarint(body)
		if n <= 0 {
			return nil, errDeltasTruncated
		}
		header[i], body = v, body[n:]
	}
	block, minis, count := header[0], header[1], header[2]
	last, n := binary.Varint(body)
	switch {
	case count != uint64(len(dst)):
		return nil, fmt.Errorf("a delta header of %d values, expected %d", count, len(dst))
	case count == 0:
		return body[max(n, 0):], nil
	case n <= 0 || minis == 0 || minis > block || block > maxDeltaBlock || block%(8*minis) != 0:
		return nil, fmt.Errorf("a delta header with blocks of %d values in %d parts", block, minis)
	}

	dst[0], body = last, body[n:]
	for at, per := 1, int(block/minis); at < len(dst); {
		least, n := binary.Varint(body)
		if n <= 0 || int(minis) > len(body)-n {
			return nil, errDeltasTruncated
		}

		widths := body[n : n+int(minis)]
		body = body[n+len(widths):]
		for i := 0; i < len(widths) && at < len(dst); i++ {
			width, values := int(widths[i]), dst[at:min(at+per, len(dst))]
			if width > 64 {
				return nil, fmt.Errorf("deltas of %d bits", width)
			}
			if len(values)*width > 8*len(body) {
				return nil, errDeltasTruncated
			}
			if done := addDeltasSIMD(values, body, uint(width), dst[at-1], least); done < len(values) {
				addDeltas(values[done:], body[done/8*width:], uint(width), dst[at+done-1], least)
			}
			at, body = at+len(values), body[min(per/8*width, len(body)):] // some writers do not pad the last one
		}
	}
	return body, nil
}

// addDeltas decodes the values at the start of packed.
func addDeltas(dst []int64, packed []byte, width uint, last, least int64) {
	for {
		group := dst[:min(len(dst), deltaGroup)]
		if len(packed) >= len(deltaWindow{}) {
			last = addDeltaGroup(group, (*deltaWindow)(packed), width, last, least)
		} else {
			var padded deltaWindow
			copy(padded[:], packed)
			last = addDeltaGroup(group, &padded, width, last, least)
		}
		if dst = dst[len(group):]; len(dst) == 0 {
			return
		}
		packed = packed[deltaGroup/8*width:]
	}
}

func addDeltaGroup(dst []int64, packed *deltaWindow, width uint, last, least int64) int64 {
	mask, bit := uint64(1)<<width-1, uint(0)
	if width > maxWordWidth {
		for i := range dst {
			at := int(uint8(bit / 8))
			word := binary.LittleEndian.Uint64(packed[at:at+8])>>(bit%8) | uint64(packed[at+8])<<(64-bit%8)
			last += least + int64(word&mask)
			dst[i], bit = last, bit+width
		}
		return last
	}

	for i := range dst {
		at := int(uint8(bit / 8))
		last += least + int64(binary.LittleEndian.Uint64(packed[at:at+8])>>(bit%8)&mask)
		dst[i], bit = last, bit+width
	}
	return last
}

// DecodeDeltaLengths decodes the len(lengths) texts of DELTA_LENGTH_BYTE_ARRAY, reusing the memory of data and off.
// lengths is scratch space.
func DecodeDeltaLengths(data []byte, off []uint32, lengths []int64, body []byte) ([]byte, []uint32, error) {
	rest, err := DecodeDelta(lengths, body)
	if err != nil {
		return nil, nil, err
	}

	off = Resize(off, len(lengths)+1)
	ends, total := off[1:][:len(lengths)], uint64(0)
	for i, n := range lengths {
		total += uint64(uint32(n)) // a negative length exceeds every page
		ends[i] = uint32(total)
	}
	if off[0] = 0; total > uint64(min(len(rest), math.MaxInt32)) {
		return nil, nil, fmt.Errorf("texts of %d bytes, but only %d remain", total, len(rest))
	}
	return append(data[:0], rest[:total]...), off, nil
}
