package distinct

import (
	"math/bits"

	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/kernel/intern"
)

// numberSet is a set of 32-bit numbers. As in a Roaring bitmap, a dense range of 2^16 numbers has a bitmap page: three
// million consecutive patients take 375 KB. A number is in its page if that exists, and in sparse otherwise. Pages are
// never removed, and creating any must be followed by redistribute.
type numberSet struct {
	pages  []*numberPage
	credit int // sparse is searched for dense ranges when this falls to -surveyNumbers
	sparse hashSet[uint32]
}

type numberPage [pageBytes / 8]uint64

const (
	pageBits      = 16
	pageBytes     = 1 << pageBits / 8
	pageNumbers   = 512 // a range with this many numbers gets a page
	surveyNumbers = 2048
)

func (s *numberSet) add(sp *setSpace[uint32], numbers []uint32) {
	s.insert(sp, numbers)
	if s.credit <= -surveyNumbers {
		s.pageDenseRanges(sp)
	}
}

// addDistinct is add for numbers without duplicates. An empty set keeps a short list of them as it is.
func (s *numberSet) addDistinct(sp *setSpace[uint32], numbers []uint32) {
	b := &s.sparse.small[0]
	if s.pages != nil || s.sparse.large != nil || b.words() > 0 || len(numbers) >= splitWords {
		s.add(sp, numbers)
		return
	}
	b.reserve(sp, len(numbers))
	b.open = append(b.open, numbers...)
	b.clean = len(numbers)
	b.count = len(numbers)
}

// tryAppend is the inlined fast path of add, for a set that is a single list with spare capacity.
func (s *numberSet) tryAppend(x uint32) bool {
	if s.pages != nil || !s.sparse.tryAppend(x) {
		return false
	}
	s.credit--
	return true
}

func (s *numberSet) insert(sp *setSpace[uint32], numbers []uint32) {
	if s.pages == nil && s.sparse.tryAppendAll(sp, numbers) {
		s.credit -= len(numbers)
		return
	}
	for i := 0; i < len(numbers); i++ {
		if i += setBits(s.pages, numbers[i:]); i < len(numbers) {
			s.sparse.extend(sp, intern.HashNumber(uint64(numbers[i])), 1)[0] = numbers[i]
			s.credit--
		}
	}
}

// setBits stops at the first number without a page and returns its index.
func setBits(pages []*numberPage, numbers []uint32) int {
	for i, x := range numbers {
		at := int(x >> pageBits)
		if at >= len(pages) || pages[at] == nil {
			return i
		}
		pages[at][uint16(x)/64] |= 1 << (x % 64)
	}
	return len(numbers)
}

// pageDenseRanges creates the pages that sparse has enough numbers for.
func (s *numberSet) pageDenseRanges(sp *setSpace[uint32]) {
	tmp := sp.format.borrow()
	defer sp.format.pool.Put(tmp)

	counts := tmp.slots[:0]
	total := 0
	created := false
	for numbers := range sp.contents(s.sparse.buckets()) {
		total += len(numbers)
		for _, x := range numbers {
			at := int(x >> pageBits)
			if at >= len(counts) {
				counts = append(counts, make([]uint32, at+1-len(counts))...)
			}
			if counts[at]++; counts[at] == pageNumbers {
				s.setPage(sp, at, new(numberPage))
				created = true
			}
		}
	}
	tmp.slots, s.credit = counts, 3*total
	if created {
		wayBitmap.Hit()
		s.redistribute(sp)
	}
}

func (s *numberSet) setPage(sp *setSpace[uint32], at int, page *numberPage) {
	before := cap(s.pages)
	s.pages = accum.Grow(s.pages, at+1)
	s.pages[at] = page
	sp.heapBytes.Add(int64(pageBytes + 8*(cap(s.pages)-before)))
}

// redistribute inserts the sparse numbers again, which moves those of new pages there.
func (s *numberSet) redistribute(sp *setSpace[uint32]) {
	old := s.sparse.detach(sp)
	s.credit = 0
	for numbers := range sp.contents(old.buckets()) {
		s.insert(sp, numbers)
	}
	s.credit = -s.credit // check again when the remainder has doubled
}

// absorb adds another set and takes over its memory.
func (s *numberSet) absorb(sp *setSpace[uint32], o *numberSet) {
	if s.pages == nil && o.pages == nil {
		s.sparse.absorb(sp, &o.sparse)
		return
	}
	wayBitmapBitmap.HitIf(s.pages != nil && o.pages != nil)
	wayBitmapSparse.HitIf(s.pages == nil || o.pages == nil)
	s.absorbPages(sp, o.pages)
	for numbers := range sp.contents(o.sparse.buckets()) {
		s.add(sp, numbers)
	}
}

func (s *numberSet) absorbPages(sp *setSpace[uint32], pages []*numberPage) {
	created := false
	for at, page := range pages {
		switch {
		case page == nil:
		case at >= len(s.pages) || s.pages[at] == nil:
			s.setPage(sp, at, page)
			created = true
		default:
			into := s.pages[at]
			for i, w := range page {
				into[i] |= w
			}
		}
	}

	if created {
		s.redistribute(sp)
	}
}

// compact removes all duplicates and returns how many numbers there are.
func (s *numberSet) compact(sp *setSpace[uint32]) int {
	n := s.sparse.compact(sp)
	for _, page := range s.pages {
		if page == nil {
			continue
		}
		for _, w := range page {
			n += bits.OnesCount64(w)
		}
	}
	return n
}

// each calls f for every number, with any duplicates.
func (s *numberSet) each(sp *setSpace[uint32], f func(x uint32)) {
	for numbers := range sp.contents(s.sparse.buckets()) {
		for _, x := range numbers {
			f(x)
		}
	}
	eachBit(s.pages, f)
}

func eachBit(pages []*numberPage, f func(x uint32)) {
	for at, page := range pages {
		if page == nil {
			continue
		}
		for i, w := range page {
			for ; w != 0; w &= w - 1 {
				f(uint32(at<<pageBits + 64*i + bits.TrailingZeros64(w)))
			}
		}
	}
}
