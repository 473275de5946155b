package sorting

import (
	"encoding/binary"
	"math"
	"math/bits"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/sortkey"
	"github.com/assaydb/assay/storage/schema"
)

// entry is a row, and the word of it that is being sorted by.
type entry struct {
	key uint64
	row int32
}

// sortBytesPerRow is the memory for sorting one row: two entries and its place in the permutation.
const sortBytesPerRow = 36

// radixSorter sorts rows one 64-bit word at a time: all rows by the first word of the first key, then each run of equal
// words by the next. It reads a column only where rows still tie, and never compares whole rows.
type radixSorter struct {
	order   rowOrder
	cols    []*batch.Vector // flat, or codes of a sorted dictionary
	scratch []entry
	counts  [1 << maxDigitBits]int32

	helpers helpers
	err     error // of the helpers; the rows are then not sorted
}

const (
	maxDigitBits  = 11 // the buckets' write positions stay in the L1 cache
	insertionRows = 20
)

// permutation returns the rows of a batch of flat columns in order.
func (o rowOrder) permutation(b *batch.Batch) []int32 {
	entries := make([]entry, b.Len)
	for i := range entries {
		entries[i].row = int32(i)
	}
	s := radixSorter{order: o, cols: b.Cols}
	s.sortFrom(entries, 0)
	return rowsOf(entries)
}

func rowsOf(entries []entry) []int32 {
	rows := make([]int32, len(entries))
	for i, e := range entries {
		rows[i] = e.row
	}
	return rows
}

// sortFrom sorts rows that are equal in the first k keys.
func (s *radixSorter) sortFrom(e []entry, k int) {
	if len(e) < 2 || k == len(s.order) {
		return
	}
	key := s.order[k]
	if valid := s.cols[key.Column].Valid; valid != nil {
		var nulls []entry
		if key.Desc {
			e, nulls = splitByValidity(e, valid, 1)
		} else {
			nulls, e = splitByValidity(e, valid, 0)
		}
		s.sortFrom(nulls, k+1)
	}
	if len(e) > 1 {
		s.sortWords(e, k, 0)
	}
}

// splitByValidity moves the rows whose validity is first to the front.
func splitByValidity(e []entry, valid []byte, first byte) (front, back []entry) {
	n := 0
	for i, x := range e {
		e[i], e[n] = e[n], x
		n += int(valid[x.row] ^ first ^ 1)
	}
	return e[:n], e[n:]
}

// sortWords sorts rows whose values of key k are not NULL and agree in their first at bytes.
func (s *radixSorter) sortWords(e []entry, k, at int) {
	v, invert := s.column(k)
	switch {
	case v.Enc == batch.Dict:
		for i := range e {
			e[i].key = uint64(v.Codes[e[i].row]) ^ invert
		}
	case v.Type.Class() == schema.ClassBytes:
		at = loadTextWords(e, v, at, invert)
	default:
		at = loadNumberWords(e, v, at, invert)
	}
	if len(s.scratch) < len(e) {
		s.scratch = make([]entry, max(len(e), 2*len(s.scratch)))
	}
	if s.helpers.wanted(len(e)) {
		if err := s.sortWithHelpers(e, k, at); err != nil {
			s.err = err
		}
		return
	}
	s.sortByKey(e)
	s.sortTies(e, k, at)
}

// column returns the values of key k, and the mask that makes their words ascend.
func (s *radixSorter) column(k int) (v *batch.Vector, invert uint64) {
	if s.order[k].Desc {
		invert = math.MaxUint64
	}
	return s.cols[s.order[k].Column], invert
}

// sortTies sorts each run of equal words of key k by what follows. The next word starts at byte at.
func (s *radixSorter) sortTies(e []entry, k, at int) {
	v, invert := s.column(k)
	text, wide := v.Type.Class() == schema.ClassBytes && v.Enc != batch.Dict, v.Type.Class() == schema.ClassInt128
	for lo, hi := 0, 1; lo < len(e); lo, hi = hi, hi+1 {
		key := e[lo].key
		for hi < len(e) && e[hi].key == key {
			hi++
		}
		switch {
		case hi-lo == 1:
		case text && byte(key^invert) > textWordBytes, wide && at < 16:
			s.sortWords(e[lo:hi], k, at)
		default:
			s.sortFrom(e[lo:hi], k+1)
		}
	}
}

// loadNumberWords sets the keys to the word at the given byte of each number, and returns where the next one starts.
func loadNumberWords(e []entry, v *batch.Vector, at int, invert uint64) int {
	switch class := v.Type.Class(); {
	case class == schema.ClassInt64:
		flip := sortkey.Int64(0, v.Type.Kind == schema.Uint64) ^ invert
		for i := range e {
			e[i].key = uint64(v.I[e[i].row]) ^ flip
		}
	case class == schema.ClassFloat64:
		for i := range e {
			e[i].key = sortkey.Float64(v.F[e[i].row]) ^ invert
		}
	case at == 0:
		for i := range e {
			e[i].key = sortkey.Int64(v.W[e[i].row].Hi, false) ^ invert
		}
	default:
		for i := range e {
			e[i].key = v.W[e[i].row].Lo ^ invert
		}
	}
	return at + 8
}

// textWordBytes is how much of a text one word holds. Its last byte is the remaining length, capped at one more, so
// "a" sorts before "a\x00".
const textWordBytes = 7

// loadTextWords is loadNumberWords for texts. It skips the prefix that all of them share.
func loadTextWords(e []entry, v *batch.Vector, at int, invert uint64) int {
	rest := func(row int32) []byte { return v.Data[int(v.Off[row])+at : v.Off[row+1]] }
	shared := rest(e[0].row)
	for i := 1; i < len(e) && len(shared) > 0; i++ {
		shared = shared[:commonPrefix(shared, rest(e[i].row))]
	}
	at += len(shared)

	for i := range e {
		text, word := rest(e[i].row), uint64(0)
		if len(text) > textWordBytes {
			word = binary.BigEndian.Uint64(text)&^0xff | (textWordBytes + 1)
		} else {
			for k, c := range text {
				word |= uint64(c) << (56 - 8*k)
			}
			word |= uint64(len(text))
		}
		e[i].key = word ^ invert
	}
	return at + textWordBytes
}

func commonPrefix(a, b []byte) int {
	n := min(len(a), len(b))
	if string(a[:n]) == string(b[:n]) {
		return n
	}
	i := 0
	for a[i] == b[i] {
		i++
	}
	return i
}

// sortByKey is a most-significant-digit radix sort. Its digit spans the range of the keys, so equal leading bits cost
// nothing. Small buckets are left to one insertion sort.
func (s *radixSorter) sortByKey(e []entry) {
	if len(e) <= insertionRows {
		insertionSort(e)
		return
	}

	lo, hi, sorted := keyRange(e)
	if sorted {
		return
	}

	shift := digitShift(hi-lo, len(e))
	largest := s.distribute(e, lo, shift, s.counts[:(hi-lo)>>shift+1])
	switch {
	case shift == 0:
		return
	case largest <= insertionRows:
		insertionSort(e)
		return
	}
	for from, to := 0, 1; from < len(e); from, to = to, to+1 {
		digit := (e[from].key - lo) >> shift
		for to < len(e) && (e[to].key-lo)>>shift == digit {
			to++
		}
		if to-from > 1 {
			s.sortByKey(e[from:to])
		}
	}
}

func keyRange(e []entry) (lo, hi uint64, sorted bool) {
	lo, hi = e[0].key, e[0].key
	descents := uint64(0)
	for i := 1; i < len(e); i++ {
		_, borrow := bits.Sub64(e[i].key, e[i-1].key, 0)
		lo, hi, descents = min(lo, e[i].key), max(hi, e[i].key), descents|borrow
	}
	return lo, hi, descents == 0
}

// digitShift returns the bits below the leading digit of so many keys within a span.
func digitShift(span uint64, rows int) uint {
	return uint(max(bits.Len64(span)-min(bits.Len(uint(rows)), maxDigitBits), 0)) & 63
}

// distribute orders e by the digit (key-lo)>>shift, and returns the size of the largest bucket.
func (s *radixSorter) distribute(e []entry, lo uint64, shift uint, counts []int32) (largest int32) {
	clear(counts)
	countDigits(counts, e, lo, shift)
	at := int32(0)
	for d, n := range counts {
		counts[d], at, largest = at, at+n, max(largest, n)
	}
	scatterByDigit(s.scratch, e, lo, shift, counts)
	copy(e, s.scratch)
	return largest
}

func countDigits(counts []int32, e []entry, lo uint64, shift uint) {
	for _, x := range e {
		counts[(x.key-lo)>>(shift&63)]++
	}
}

// scatterByDigit writes each entry to the next place of its bucket.
func scatterByDigit(out, e []entry, lo uint64, shift uint, next []int32) {
	for _, x := range e {
		at := &next[(x.key-lo)>>(shift&63)]
		out[*at] = x
		*at++
	}
}

func insertionSort(e []entry) {
	for i := 1; i < len(e); i++ {
		x, k := e[i], i
		for ; k > 0 && e[k-1].key > x.key; k-- {
			e[k] = e[k-1]
		}
		e[k] = x
	}
}
