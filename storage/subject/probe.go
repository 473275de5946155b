package subject

import "github.com/zeebo/xxh3"

// ProbeBits is the width of a probe. It is less than that of the hash, which could be inverted for a short identifier.
const ProbeBits = 48

// Probe returns the hash under which a segment's filter of subjects lists a canonical identifier. 007 and 7 get the
// same, so it serves columns of any type. It is never 0. Stored filters depend on it.
func Probe(canonical []byte) uint64 { return max(1, xxh3.Hash(PlainNumber(canonical))>>(64-ProbeBits)) }
