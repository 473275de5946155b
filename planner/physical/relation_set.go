package physical

import "math/bits"

// maxRelations bounds a join graph. Deeper subtrees are ordered separately.
const maxRelations = 256

// relationSet is a set of the relations of a join graph.
type relationSet [maxRelations / 64]uint64

func singleton(i int) (m relationSet) {
	m[i/64] = 1 << (i % 64)
	return m
}

func (m relationSet) union(o relationSet) relationSet {
	for i := range m {
		m[i] |= o[i]
	}
	return m
}

func (m relationSet) without(o relationSet) relationSet {
	for i := range m {
		m[i] &^= o[i]
	}
	return m
}

func (m relationSet) empty() bool                    { return m[0]|m[1]|m[2]|m[3] == 0 }
func (m relationSet) containsAll(o relationSet) bool { return o.without(m).empty() }
func (m relationSet) contains(i int) bool            { return m[i/64]>>(i%64)&1 != 0 }

// lowest returns the lowest relation of a set that is not empty.
func (m relationSet) lowest() int {
	i := 0
	for m[i] == 0 {
		i++
	}
	return 64*i + bits.TrailingZeros64(m[i])
}
