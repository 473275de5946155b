package distinct

import (
	"iter"
	"math/bits"

	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// numberPage is the bitmap of a range of 2^pageBits numbers.
type numberPage [pageBytes / 8]uint64

const (
	pageBits  = 16
	pageBytes = 1 << pageBits / 8
)

// pageTable holds pages by the upper bits of their numbers. It starts at the lowest page: for identifiers near four
// billion, a list from zero would take half a megabyte in every group.
type pageTable struct {
	first int
	list  []*numberPage // nil where there is none
}

func (t *pageTable) empty() bool { return t.list == nil }

// get returns a page, or nil.
func (t *pageTable) get(at int) *numberPage {
	if k := uint(at - t.first); k < uint(len(t.list)) {
		return t.list[k]
	}
	return nil
}

// set adds a page, and returns by how many bytes the table grew.
func (t *pageTable) set(at int, page *numberPage) int {
	before := cap(t.list)
	if t.empty() {
		t.first = at
	} else if at < t.first {
		first := max(at-len(t.list)/2, 0)
		t.first, t.list = first, append(make([]*numberPage, t.first-first, t.first-first+len(t.list)), t.list...)
	}
	t.list = accum.Grow(t.list, at-t.first+1)
	t.list[at-t.first] = page
	return pageBytes + 8*(cap(t.list)-before)
}

// all yields the pages in ascending order.
func (t *pageTable) all() iter.Seq2[int, *numberPage] {
	return func(yield func(int, *numberPage) bool) {
		for k, page := range t.list {
			if page != nil && !yield(t.first+k, page) {
				return
			}
		}
	}
}

// setBit returns false if x has no page.
func (t *pageTable) setBit(x uint32) bool {
	page := t.get(int(x >> pageBits))
	if page != nil {
		page[uint16(x)/64] |= 1 << (x % 64)
	}
	return page != nil
}

// setBits is setBit up to the first number without a page. It returns how many came before that.
//
//go:noinline
func (t *pageTable) setBits(numbers []uint32) int {
	first, list := uint(t.first), t.list
	for i, x := range numbers {
		k := uint(x>>pageBits) - first
		if k >= uint(len(list)) || list[k] == nil {
			return i
		}
		list[k][uint16(x)/64] |= 1 << (x % 64)
	}
	return len(numbers)
}

func (t *pageTable) count() (n int) {
	for _, page := range t.all() {
		for _, w := range page {
			n += bits.OnesCount64(w)
		}
	}
	return n
}

func (t *pageTable) each(f func(x uint32)) {
	for at, page := range t.all() {
		for i, w := range page {
			for ; w != 0; w &= w - 1 {
				f(uint32(at<<pageBits + 64*i + bits.TrailingZeros64(w)))
			}
		}
	}
}
