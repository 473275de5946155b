package encoding

import (
	"encoding/binary"
	"math/bits"
	"slices"
)

// The usual shape of DELTA_BINARY_PACKED, which every reader accepts.
const (
	alignedMiniblocks = 4
	alignedBlock      = alignedMiniblocks * deltaGroup
)

// EncodeAlignedDeltas writes DELTA_BINARY_PACKED for a compressor, so that equal differences become equal bytes.
//
// Times are stored in microseconds, but most are whole seconds or minutes. A gap of up to 30 seconds then takes 25
// bits, although it has only 31 values. Tightly packed, a compressor cannot see that. Here each difference takes whole
// bytes, and nothing is subtracted from the differences of a block unless one is negative.
func (e *Encoder) EncodeAlignedDeltas(values []int64) []byte {
	out := binary.AppendUvarint(e.out[:0], alignedBlock)
	out = binary.AppendUvarint(out, alignedMiniblocks)
	out = binary.AppendUvarint(out, uint64(len(values)))
	var first int64
	if len(values) > 0 {
		first = values[0]
	}
	out = binary.AppendVarint(out, first)

	var block [alignedBlock]int64
	for at := 1; at < len(values); at += alignedBlock {
		deltas := block[:min(alignedBlock, len(values)-at)]
		for i := range deltas {
			deltas[i] = values[at+i] - values[at+i-1]
		}
		out = appendAlignedBlock(out, deltas)
	}
	e.out = out
	return out
}

func appendAlignedBlock(out []byte, deltas []int64) []byte {
	least := min(0, slices.Min(deltas))
	out = binary.AppendVarint(out, least)
	widthAt := len(out)
	out = append(out, make([]byte, alignedMiniblocks)...)

	for miniblock := range slices.Chunk(deltas, deltaGroup) {
		size := (bits.Len64(uint64(slices.Max(miniblock)-least)) + 7) / 8
		out[widthAt] = byte(8 * size)
		widthAt++
		for _, delta := range miniblock {
			out = binary.LittleEndian.AppendUint64(out, uint64(delta-least))[:len(out)+size]
		}
		padding := (deltaGroup - len(miniblock)) * size
		out = append(out, make([]byte, padding)...)
	}
	return out
}
