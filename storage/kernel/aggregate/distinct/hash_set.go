package distinct

import (
	"iter"
	"sync/atomic"
	"unsafe"

	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

type word interface{ uint32 | uint64 }

// hashSet is a set of records of one or more words. Records are appended without a lookup, and duplicates are removed
// in bulk, one bucket at a time, with a hash table that fits the cache. A small set has one bucket, a large one
// setBuckets. Equal records are always in the same bucket, so the counts of the buckets add up.
type hashSet[W word] struct {
	small [1]bucket[W]
	large *[setBuckets]bucket[W] // when set, small is empty
}

// bucket is a sequence of words, stored in chunks so that it grows and changes its owner without being copied.
type bucket[W word] struct {
	open        []W   // the last chunk
	sealed      [][]W // the chunks before it; a record may span chunks
	sealedWords int
	clean       int // number of leading words without duplicates
	count       int // records in those words
}

// setSpace holds the record format and the memory count that the sets of all groups share.
type setSpace[W word] struct {
	format    *recordFormat[W]
	heapBytes atomic.Int64
	slab      []W  // unused words for first chunks
	slabWords int  // the size of the last slab
	mostlyNew bool // the last compaction between rows found few duplicates
}

const (
	setBuckets     = 256
	splitWords     = 1 << 15  // a set becomes large at this many deduplicated words, or at half in a small state
	lazyBytes      = 32 << 20 // a smaller state compacts large sets only when it is read or short of memory
	lazySmallBytes = 4 << 20  // a smaller state leaves small sets alone while its values are mostly new
	compactWords   = 256      // a shorter bucket is compacted only when it is read
	chunkWords     = 256      // a shorter chunk grows by copying
	carvedWords    = 16       // a chunk up to this size is part of a slab
	maxSlabWords   = 1 << 11
)

func (sp *setSpace[W]) account(words int) {
	sp.heapBytes.Add(int64(words) * int64(unsafe.Sizeof(W(0))))
}

// carve returns an empty chunk of up to carvedWords. Groups of a few values would otherwise cost an allocation each.
func (sp *setSpace[W]) carve(words int) []W {
	if len(sp.slab) < words {
		sp.slabWords = min(max(2*sp.slabWords, 4*carvedWords), maxSlabWords)
		sp.slab = make([]W, sp.slabWords)
	}
	chunk := sp.slab[:0:words]
	sp.slab = sp.slab[words:]
	sp.account(words)
	return chunk
}

func (s *hashSet[W]) buckets() []bucket[W] {
	if s.large != nil {
		return s.large[:]
	}
	return s.small[:]
}

func (s *hashSet[W]) bucket(hash uint64) *bucket[W] {
	if s.large != nil {
		return &s.large[accum.HashPart(hash, setBuckets)]
	}
	return &s.small[0]
}

// extend appends a record of n words, which the caller fills in.
func (s *hashSet[W]) extend(sp *setSpace[W], hash uint64, n int) []W {
	b := s.bucket(hash)
	if cap(b.open)-len(b.open) < n {
		b = s.growBucket(sp, hash, n)
	}
	at := len(b.open)
	b.open = b.open[:at+n]
	return b.open[at:]
}

// tryAppend is the inlined fast path of extend, for a one-word record and a small set with spare capacity.
func (s *hashSet[W]) tryAppend(x W) bool {
	b := &s.small[0]
	if len(b.open) == cap(b.open) {
		return false
	}
	b.open = append(b.open, x)
	return true
}

// tryAppendAll appends records without hashing them, unless the set is or becomes large.
func (s *hashSet[W]) tryAppendAll(sp *setSpace[W], words []W) bool {
	b := &s.small[0]
	if len(words) >= splitWords {
		return false
	}
	if s.large == nil && cap(b.open)-len(b.open) < len(words) {
		s.growBucket(sp, 0, len(words))
	}
	if s.large == nil {
		b.open = append(b.open, words...)
	}
	return s.large == nil
}

// growBucket returns the bucket of a hash with capacity for n more words. Compacting only after fourfold growth keeps
// the work per record constant.
func (s *hashSet[W]) growBucket(sp *setSpace[W], hash uint64, n int) *bucket[W] {
	b := s.bucket(hash)
	if words := b.words(); words >= 4*b.clean+compactWords && !s.isLazy(sp) {
		wayEarlyCompaction.HitIf(b.clean == 0)
		b.compact(sp)
		sp.mostlyNew = 2*b.clean > words
		if b.clean >= splitWords || b.clean >= splitWords/2 && sp.heapBytes.Load() < lazySmallBytes {
			s.split(sp)
			b = s.bucket(hash)
		}
	}
	b.reserve(sp, n)
	return b
}

func (s *hashSet[W]) isLazy(sp *setSpace[W]) bool {
	if s.large != nil {
		return sp.heapBytes.Load() < lazyBytes
	}
	return sp.mostlyNew && s.small[0].words() < splitWords && sp.heapBytes.Load() < lazySmallBytes
}

// split makes a set large.
func (s *hashSet[W]) split(sp *setSpace[W]) {
	if s.large != nil {
		return
	}
	wayBuckets.Hit()
	old := s.detach(sp)
	s.large = new([setBuckets]bucket[W])
	sp.heapBytes.Add(s.bytes())
	s.addAll(sp, &old)
}

// detach empties the set and returns its former contents, which are no longer accounted for.
func (s *hashSet[W]) detach(sp *setSpace[W]) hashSet[W] {
	old := *s
	*s = hashSet[W]{}
	sp.heapBytes.Add(-old.bytes())
	return old
}

func (s *hashSet[W]) addAll(sp *setSpace[W], o *hashSet[W]) {
	for record, hash := range sp.records(o.buckets()) {
		copy(s.extend(sp, hash, len(record)), record)
	}
}

// absorb adds another set and takes over its memory.
func (s *hashSet[W]) absorb(sp *setSpace[W], o *hashSet[W]) {
	wayBucketsBuckets.HitIf(s.large != nil && o.large != nil)
	wayBucketsOneList.HitIf((s.large != nil) != (o.large != nil))
	if o.large != nil {
		s.split(sp)
	} else if s.large != nil {
		s.addAll(sp, o)
		return
	}
	for i := range o.buckets() {
		s.buckets()[i].absorb(sp, &o.buckets()[i])
	}
}

// compact removes all duplicates and returns the number of records.
func (s *hashSet[W]) compact(sp *setSpace[W]) (n int) {
	for i := range s.buckets() {
		b := &s.buckets()[i]
		b.compact(sp)
		n += b.count
	}
	return n
}

// shrink compacts the buckets that have doubled.
func (s *hashSet[W]) shrink(sp *setSpace[W]) {
	for i := range s.buckets() {
		if b := &s.buckets()[i]; b.words() >= max(2*b.clean, chunkWords) {
			b.compact(sp)
		}
	}
}

// appendDirty lists the buckets that may hold duplicates.
func (s *hashSet[W]) appendDirty(list []*bucket[W]) []*bucket[W] {
	for i := range s.buckets() {
		if b := &s.buckets()[i]; b.clean < b.words() {
			list = append(list, b)
		}
	}
	return list
}

// bucketsOfPart returns the buckets that may hold records of part p of n.
func (s *hashSet[W]) bucketsOfPart(p, n int) []bucket[W] {
	all := s.buckets()
	return all[p*len(all)/n : ((p+1)*len(all)+n-1)/n]
}

func (s *hashSet[W]) bytes() (n int64) {
	if s.large != nil {
		n = int64(unsafe.Sizeof(*s.large))
	}
	for i := range s.buckets() {
		n += int64(s.buckets()[i].capacity()) * int64(unsafe.Sizeof(W(0)))
	}
	return n
}

// contents yields the words of each bucket, with any duplicates.
func (sp *setSpace[W]) contents(buckets []bucket[W]) iter.Seq[[]W] {
	return func(yield func([]W) bool) {
		tmp := sp.format.borrow()
		defer sp.format.pool.Put(tmp)
		for i := range buckets {
			if !yield(buckets[i].contiguous(tmp)) {
				return
			}
		}
	}
}

// records yields the records of some buckets and their hashes, with any duplicates.
func (sp *setSpace[W]) records(buckets []bucket[W]) iter.Seq2[[]W, uint64] {
	return func(yield func([]W, uint64) bool) {
		for words := range sp.contents(buckets) {
			for len(words) > 0 {
				n, hash := sp.format.first(words)
				if !yield(words[:n], hash) {
					return
				}
				words = words[n:]
			}
		}
	}
}

func (b *bucket[W]) words() int { return b.sealedWords + len(b.open) }

func (b *bucket[W]) capacity() int {
	n := cap(b.open)
	for _, chunk := range b.sealed {
		n += cap(chunk)
	}
	return n
}

// reserve makes room for n words in the open chunk.
func (b *bucket[W]) reserve(sp *setSpace[W], n int) {
	old := b.open
	switch {
	case cap(old)-len(old) >= n:
	case old == nil && n <= carvedWords:
		b.open = sp.carve(max(n, 8))
	case cap(old) <= carvedWords: // the slab keeps the old chunk alive, so it stays in the account
		b.open = append(make([]W, 0, max(2*carvedWords, len(old)+n)), old...)
		sp.account(cap(b.open))
	case cap(old) < chunkWords:
		b.open = append(make([]W, 0, max(2*cap(old), len(old)+n)), old...)
		sp.account(cap(b.open) - cap(old))
	default:
		b.sealed, b.sealedWords = append(b.sealed, old), b.words()
		b.open = make([]W, 0, max(n, chunkWords, b.sealedWords/4/chunkWords*chunkWords))
		sp.account(cap(b.open))
	}
}

func (b *bucket[W]) absorb(sp *setSpace[W], o *bucket[W]) {
	sp.account(o.capacity())
	switch {
	case b.open == nil:
		*b = *o
	case o.open != nil:
		b.sealed, b.sealedWords = append(append(b.sealed, b.open), o.sealed...), b.words()+o.sealedWords
		b.open = o.open
	}
}

// contiguous returns all words as one slice: the only chunk, or a copy in tmp.
func (b *bucket[W]) contiguous(tmp *setScratch[W]) []W {
	if len(b.sealed) == 0 {
		return b.open
	}
	tmp.words = accum.Grow(tmp.words, b.words())[:0]
	for _, chunk := range b.sealed {
		tmp.words = append(tmp.words, chunk...)
	}
	return append(tmp.words, b.open...)
}

// compact removes duplicates. Different buckets may be compacted concurrently.
func (b *bucket[W]) compact(sp *setSpace[W]) {
	if b.clean == b.words() {
		return
	}
	tmp := sp.format.borrow()
	words := b.contiguous(tmp)
	b.clean, b.count = sp.format.deduplicate(words, tmp)
	if len(b.sealed) == 0 {
		b.open = words[:b.clean]
	} else if b.clean < len(words) {
		b.overwrite(sp, words[:b.clean])
	}
	sp.format.pool.Put(tmp)
}

// overwrite replaces the contents by fewer words and frees the chunks that are left over.
func (b *bucket[W]) overwrite(sp *setSpace[W], words []W) {
	before := b.capacity()
	b.sealedWords = 0
	used := 0
	for ; len(words) > cap(b.open); used++ {
		chunk := b.sealed[used][:cap(b.sealed[used])]
		n := copy(chunk, words)
		b.sealed[used], words = chunk[:n], words[n:]
		b.sealedWords += n
	}
	clear(b.sealed[used:])
	b.sealed, b.open = b.sealed[:used], append(b.open[:0], words...)
	sp.account(b.capacity() - before)
}
