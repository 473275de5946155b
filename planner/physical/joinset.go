package physical

import "math/bits"

// maxRelations bounds a join graph; what lies deeper in the tree is a relation with an order of its own.
const maxRelations = 256

// members is a set of the relations of a join graph.
type members [maxRelations / 64]uint64

func one(i int) (m members) {
	m[i/64] = 1 << (i % 64)
	return m
}

func (m members) with(o members) members {
	for i := range m {
		m[i] |= o[i]
	}
	return m
}

func (m members) without(o members) members {
	for i := range m {
		m[i] &^= o[i]
	}
	return m
}

func (m members) empty() bool         { return m[0]|m[1]|m[2]|m[3] == 0 }
func (m members) has(o members) bool  { return o.without(m).empty() }
func (m members) contains(i int) bool { return m[i/64]>>(i%64)&1 != 0 }

// first returns the lowest relation of a set that is not empty.
func (m members) first() int {
	i := 0
	for m[i] == 0 {
		i++
	}
	return 64*i + bits.TrailingZeros64(m[i])
}
