package btree

import "math/bits"

// Sum is a hash, or a sum of hashes modulo 2^128. An update subtracts the old item and adds the new one, so its cost
// does not depend on the size of the tree.
type Sum struct{ Hi, Lo uint64 }

// Add adds a hash.
func (s *Sum) Add(o Sum) {
	var carry uint64
	s.Lo, carry = bits.Add64(s.Lo, o.Lo, 0)
	s.Hi, _ = bits.Add64(s.Hi, o.Hi, carry)
}

func (s *Sum) subtract(o Sum) {
	var borrow uint64
	s.Lo, borrow = bits.Sub64(s.Lo, o.Lo, 0)
	s.Hi, _ = bits.Sub64(s.Hi, o.Hi, borrow)
}
