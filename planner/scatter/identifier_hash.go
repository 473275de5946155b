package scatter

import (
	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/storage/batch"
)

// neighborBits keeps 64 consecutive numbers in one partition, so that a receiver fills whole cache lines of its table.
const neighborBits = 6

// hashIdentifiers hashes P0000135 as the hash of P plus 135 / 64, which spares a batch.Numbered its texts. Any text
// hashes alike in every encoding. All nodes must agree on it.
func hashIdentifiers(out []uint64, v *batch.Vector) {
	if v.Enc == batch.Numbered {
		prefix, first := splitIdentifier(v.Digits.Append(nil, 0))
		for i, n := range v.N[:len(out)] {
			out[i] = prefix + (first+uint64(n))>>neighborBits
		}
		for i, valid := range v.Valid[:min(len(v.Valid), len(out))] {
			out[i] *= uint64(valid)
		}
		return
	}

	v = v.Flatten()
	for i := range out {
		if out[i] = 0; !v.IsNull(i) {
			prefix, n := splitIdentifier(v.Data[v.Off[i]:v.Off[i+1]])
			out[i] = prefix + n>>neighborBits
		}
	}
}

// splitIdentifier returns the number that a text ends in, and the hash of the rest.
func splitIdentifier(text []byte) (prefix, number uint64) {
	end := len(text)
	for scale := uint64(1); end > 0 && text[end-1]-'0' <= 9 && scale < 1e18; scale *= 10 {
		end--
		number += scale * uint64(text[end]-'0')
	}
	return xxh3.Hash(text[:end]), number
}
