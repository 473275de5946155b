package subject

import (
	"encoding/binary"

	"github.com/zeebo/xxh3"
)

// Cohort is a set of people that admits rows, in a form that a plan can carry. Unlike a Set it gives no benefit of the
// doubt, and keeps as many bits of each person as a pseudonym has.
type Cohort []byte

const cohortSlotBytes = 16

// CohortBuilder collects the members of a Cohort. The zero value is ready.
type CohortBuilder struct{ hashes []xxh3.Uint128 }

func hashMember(source, identifier []byte) xxh3.Uint128 {
	h := xxh3.Hash128Seed(identifier, xxh3.Hash(source))
	h.Lo |= 1 // a free slot is 0
	return h
}

// Add adds a canonical identifier. The source is empty if all sources share their identifiers.
func (b *CohortBuilder) Add(source, identifier []byte) {
	b.hashes = append(b.hashes, hashMember(source, identifier))
}

// Cohort returns the members so far.
func (b *CohortBuilder) Cohort() Cohort {
	c := make(Cohort, (len(b.hashes)*3/2+1)*cohortSlotBytes)
	for _, h := range b.hashes {
		slot, _ := c.find(h)
		binary.LittleEndian.PutUint64(slot, h.Lo)
		binary.LittleEndian.PutUint64(slot[8:], h.Hi)
	}
	return c
}

// find returns the slot that has a hash, or the free one that would get it.
func (c Cohort) find(h xxh3.Uint128) (slot []byte, found bool) {
	slots := uint64(len(c) / cohortSlotBytes)
	at := (h.Hi >> 32) * slots >> 32
	for range slots {
		slot = c[at*cohortSlotBytes:][:cohortSlotBytes]
		lo := binary.LittleEndian.Uint64(slot)
		if lo == 0 || lo == h.Lo && binary.LittleEndian.Uint64(slot[8:]) == h.Hi {
			return slot, lo != 0
		}
		if at++; at == slots {
			at = 0
		}
	}
	return nil, false
}

// Has reports whether a person was added.
func (c Cohort) Has(source, identifier []byte) bool {
	_, found := c.find(hashMember(source, identifier))
	return found
}
