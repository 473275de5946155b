package segment

import (
	"math"
	"math/bits"
)

// Sketch estimates the number of distinct non-NULL values. It is a HyperLogLog (Flajolet et al., 2007) with 4,096
// registers and a standard error of 1.6%. The zero value is empty.
type Sketch struct{ registers []uint8 }

const (
	sketchBits      = 12
	sketchRegisters = 1 << sketchBits
)

func (s *Sketch) add(hash uint64) {
	if s.registers == nil {
		s.registers = make([]uint8, sketchRegisters)
	}
	i := hash >> (64 - sketchBits)
	if r := uint8(bits.LeadingZeros64(hash<<sketchBits|1<<(sketchBits-1)) + 1); r > s.registers[i] {
		s.registers[i] = r
	}
}

// Merge makes s the sketch of the union of s and o.
func (s *Sketch) Merge(o Sketch) {
	if o.registers == nil {
		return
	}
	if s.registers == nil {
		s.registers = make([]uint8, sketchRegisters)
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
