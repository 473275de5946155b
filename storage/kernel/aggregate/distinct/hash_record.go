package distinct

import (
	"math/bits"
	"slices"
	"sync"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/kernel/intern"
)

// recordFormat describes the records of a hashSet. Two records stand for the same value exactly when their words are
// equal.
type recordFormat[W word] struct {
	// first returns the length and the hash of the first record.
	first func(words []W) (n int, hash uint64)
	// deduplicate moves the first occurrence of each record to the front.
	deduplicate func(words []W, tmp *setScratch[W]) (keptWords, records int)
	pool        sync.Pool // of *setScratch[W]: a query has hundreds of states, but compacts few buckets at a time
}

type setScratch[W word] struct {
	words, slots []W
	seen         []uint64 // a bitmap that is all zeros between uses
}

var (
	records32   = &recordFormat[uint32]{first: firstWord[uint32], deduplicate: deduplicateNumbers}
	records64   = &recordFormat[uint64]{first: firstWord[uint64], deduplicate: deduplicateWords[uint64]}
	textRecords = &recordFormat[uint64]{first: firstText, deduplicate: deduplicateTexts}
)

func (f *recordFormat[W]) borrow() *setScratch[W] {
	if tmp, ok := f.pool.Get().(*setScratch[W]); ok {
		return tmp
	}
	return &setScratch[W]{}
}

// table returns an empty hash table for up to n records. Collisions cost more than clearing while it fits the cache.
func (tmp *setScratch[W]) table(n int) []W {
	tmp.slots = accum.Resize(tmp.slots, 1<<bits.Len(uint(max(n+n/2, min(4*n, 1<<15)))))
	clear(tmp.slots)
	return tmp.slots
}

func firstWord[W word](words []W) (int, uint64) { return 1, intern.HashNumber(uint64(words[0])) }

// maxSeenBits keeps the bitmap of deduplicateNumbers in the second cache.
const maxSeenBits = 1 << 22

// deduplicateNumbers marks numbers of a narrow range in a bitmap, which needs no unpredictable branch.
func deduplicateNumbers(words []uint32, tmp *setScratch[uint32]) (kept, records int) {
	lo, hi := kernel.Bounds(words)
	if len(words) == 0 || hi-lo >= maxSeenBits {
		return deduplicateWords(words, tmp)
	}

	tmp.seen = accum.Grow(tmp.seen, int(hi-lo)/64+1)
	seen, base := tmp.seen, uint32(lo)
	for _, x := range words {
		at := x - base
		word := seen[at/64]
		seen[at/64], words[kept] = word|1<<(at%64), x
		kept += int(^word >> (at % 64) & 1)
	}
	for _, x := range words[:kept] {
		seen[(x-base)/64] = 0
	}
	return kept, kept
}

func deduplicateWords[W word](words []W, tmp *setScratch[W]) (kept, records int) {
	slots := tmp.table(len(words))
	mask, seenZero := uint64(len(slots)-1), false
	for _, x := range words {
		if x == 0 { // marks an empty slot
			if seenZero {
				continue
			}
			seenZero = true
		} else {
			hi, lo := bits.Mul64(uint64(x), 0x9e3779b97f4a7c15)
			at := (hi ^ lo>>32) & mask
			for slots[at] != 0 && slots[at] != x {
				at = (at + 1) & mask
			}
			if slots[at] == x {
				continue
			}
			slots[at] = x
		}
		words[kept] = x
		kept++
	}
	return kept, kept
}

// A byte string has exactly one record. The top byte of the first word gives its kind:
//
//	up to 15 bytes   Key[1], whose top byte is 1 to 16 | Key[0]
//	lower-case UUID  uuidRecord | high half | low half
//	any other        longRecord + length | hash | the bytes, padded with zeros
//
// Its hash is that of intern.KeyOf.
const (
	uuidRecord = uint64(0xfe) << 56
	longRecord = uint64(0xff) << 56
)

func addText(s *hashSet[uint64], sp *setSpace[uint64], text []byte) {
	if len(text) <= intern.MaxInline {
		head, tail := intern.Pack(text)
		record := s.extend(sp, intern.HashPair(head, tail), 2)
		record[0], record[1] = tail, head
		return
	}
	if len(text) == batch.UUIDLen {
		if hi, lo, ok := batch.ParseUUID(text); ok {
			addUUID(s, sp, hi, lo)
			return
		}
	}

	key := intern.KeyOf(text)
	record := s.extend(sp, key.Hash(), 2+(len(text)+7)/8)
	record[0], record[1], record[len(record)-1] = longRecord+uint64(len(text)), key.Hash(), 0
	copy(accum.AsBytes(record[2:]), text)
}

func addUUID(s *hashSet[uint64], sp *setSpace[uint64], hi, lo uint64) {
	record := s.extend(sp, intern.HashUUID(hi, lo), 3)
	record[0], record[1], record[2] = uuidRecord, hi, lo
}

// appendRecordText is the inverse of addText.
func appendRecordText(dst []byte, record []uint64) []byte {
	switch head := record[0]; {
	case head < uuidRecord:
		return intern.Key{record[1], head}.AppendText(dst)
	case head == uuidRecord:
		return batch.AppendUUID(dst, record[1], record[2])
	default:
		return append(dst, accum.AsBytes(record[2:])[:head-longRecord]...)
	}
}

func firstText(words []uint64) (int, uint64) {
	switch head := words[0]; {
	case head < uuidRecord:
		return 2, intern.HashPair(words[1], head)
	case head == uuidRecord:
		return 3, intern.HashUUID(words[1], words[2])
	default:
		return 2 + int(head-longRecord+7)/8, words[1]
	}
}

// deduplicateTexts uses slots of the hash's top bits and, below them, the record's offset plus one.
func deduplicateTexts(words []uint64, tmp *setScratch[uint64]) (kept, records int) {
	const offsetMask = 1<<36 - 1
	slots := tmp.table(len(words) / 2)
	mask := uint64(len(slots) - 1)
next:
	for rest := words; len(rest) > 0; {
		n, hash := firstText(rest)
		record := rest[:n]
		rest = rest[n:]

		at := hash & mask
		for ; slots[at] != 0; at = (at + 1) & mask {
			if s := slots[at]; s^hash <= offsetMask && slices.Equal(words[s&offsetMask-1:][:n], record) {
				continue next
			}
		}
		slots[at] = hash&^offsetMask | uint64(kept+1)
		for _, w := range record {
			words[kept] = w
			kept++
		}
		records++
	}
	return kept, records
}
