package segment

import (
	"math"
	"math/bits"
	"slices"

	"github.com/assaydb/assay/storage/schema"
)

// Sketch estimates the number of distinct non-NULL values. It is a HyperLogLog (Flajolet et al., 2007) with 4,096
// registers and a standard error of 1.6%. The zero value is empty.
type Sketch struct{ registers []uint8 }

const (
	sketchBits      = 12
	sketchRegisters = 1 << sketchBits
)

// add adds values by the high words of their hashes.
func (s *Sketch) add(hashes []schema.ColumnHash) {
	if s.registers == nil {
		s.registers = make([]uint8, sketchRegisters)
	}

	// Counting leading zeros is slow, and hardly any hash has enough of them to raise its register.
	registers := (*[sketchRegisters]uint8)(s.registers)
	for i := range hashes {
		h := hashes[i].Hi
		if r := &registers[h>>(64-sketchBits)]; h&rankBits[*r] == 0 {
			*r = max(*r, uint8(bits.LeadingZeros64(h<<sketchBits|1<<(sketchBits-1))+1))
		}
	}
}

// rankBits[r] selects the first r bits of a hash after those that choose its register.
var rankBits = func() (masks [256]uint64) {
	for r := range masks {
		masks[r] = ^(uint64(math.MaxUint64) >> r) >> sketchBits
	}
	return masks
}()

// Merge makes s the sketch of the union of s and o.
func (s *Sketch) Merge(o Sketch) {
	if o.registers == nil {
		return
	}
	if s.registers == nil {
		s.registers = slices.Clone(o.registers)
		return
	}
	for i, r := range o.registers {
		s.registers[i] = max(s.registers[i], r)
	}
}

// Estimate returns the estimated number of distinct values.
func (s *Sketch) Estimate() int64 {
	if s.registers == nil {
		return 0
	}

	sum, empty := 0.0, 0
	for _, r := range s.registers {
		sum += 1 / float64(uint64(1)<<r)
		if r == 0 {
			empty++
		}
	}

	const m = float64(sketchRegisters)
	estimate := 0.7213 / (1 + 1.079/m) * m * m / sum
	if estimate <= 2.5*m && empty > 0 { // small range: use linear counting
		estimate = m * math.Log(m/float64(empty))
	}
	return int64(estimate + 0.5)
}
