package aggregate

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"math/bits"
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/ways"
)

var (
	wayWireNumbers = ways.Taken("distinct: numbers in partial states")
	wayWireOther   = ways.Merged("distinct: numbers in partial states", "another numbering")
)

// The partial state of a group is stateVersion, one of these kinds, and values in any order. All is little-endian.
const (
	stateWords = 0 // each value is 8 bytes
	stateTexts = 1 // each value is its length (uvarint) and its bytes
	// stateNumbers has a numberSet before the other values:
	//
	//	length of the prefix (uvarint) | prefix | digits (u8, 0 for integers) | pages (u32) | numbers (u32)
	//	each page: its index (u32) | 1,024 words
	//	each number, without duplicates: u32
	stateNumbers = 2
)

func (d *distinct) valuesKind() byte {
	if d.words {
		return stateWords
	}
	return stateTexts
}

func (d *distinct) AppendState(out []*batch.Builder, groups []int32) {
	var buf []byte
	for _, g := range groups {
		n := d.compact(g)
		if int(g) < len(d.numbers) {
			buf = d.appendNumberSet(append(buf[:0], stateVersion, stateNumbers), &d.numbers[g])
		} else {
			buf = append(buf[:0], stateVersion, d.valuesKind())
		}
		buf = d.appendOthers(buf, g, n <= sortedValues)
		out[0].Bytes(buf)
	}
}

// sortedValues is the size up to which a set is written in order, so that its bytes do not depend on the container.
const sortedValues = 4

func (d *distinct) appendOthers(buf []byte, g int32, sorted bool) []byte {
	if !sorted {
		d.eachOther(g, 0, 1, &d.value, func(value []byte) { buf = d.appendValue(buf, value) })
		return buf
	}
	values := make([][]byte, 0, sortedValues)
	d.eachOther(g, 0, 1, &d.value, func(value []byte) { values = append(values, bytes.Clone(value)) })
	slices.SortFunc(values, func(a, b []byte) int {
		if d.words {
			return cmp.Compare(int64(binary.LittleEndian.Uint64(a)), int64(binary.LittleEndian.Uint64(b)))
		}
		return bytes.Compare(a, b)
	})
	for _, value := range values {
		buf = d.appendValue(buf, value)
	}
	return buf
}

// AppendPart is part of Splitter.
func (d *distinct) AppendPart(out []*batch.Builder, groups []int32, p, n int) {
	var buf []byte
	for _, g := range groups {
		d.compact(g)
		buf = append(buf[:0], stateVersion, d.valuesKind())
		d.each(g, p, n, &d.value, func(value []byte) { buf = d.appendValue(buf, value) })
		out[0].Bytes(buf)
	}
}

func (d *distinct) appendValue(buf, value []byte) []byte {
	if !d.words {
		buf = binary.AppendUvarint(buf, uint64(len(value)))
	}
	return append(buf, value...)
}

func (d *distinct) appendNumberSet(buf []byte, s *numberSet) []byte {
	le, form := binary.LittleEndian, d.numbering.form
	buf = append(textCodec{}.append(buf, form.Prefix), byte(form.Width))
	pagesAt, pages := len(buf), uint32(0)
	buf = le.AppendUint32(le.AppendUint32(buf, 0), uint32(s.sparse.compact(&d.numberSpace)))
	for at, page := range s.pages {
		if page != nil {
			buf = append(le.AppendUint32(buf, uint32(at)), bytesOf(page[:])...)
			pages++
		}
	}
	le.PutUint32(buf[pagesAt:], pages)
	for numbers := range d.numberSpace.contents(s.sparse.buckets()) {
		buf = append(buf, bytesOf(numbers)...)
	}
	return buf
}

func (d *distinct) Merge(r *Rows, state []*batch.Vector) error {
	ok := true
	r.each(state[0], func(row int, g int32) { ok = ok && d.mergeState(g, state[0].Bytes(row)) })
	if !ok {
		return badState("distinct values")
	}
	wayWireNumbers.HitIf(d.numbers != nil)
	return nil
}

func (d *distinct) mergeState(g int32, b []byte) (ok bool) {
	if len(b) < 2 || b[0] != stateVersion {
		return false
	}
	kind, b := b[1], b[2:]
	if kind == stateNumbers {
		if b, ok = d.mergeNumberSet(g, b); !ok {
			return false
		}
	} else if kind != d.valuesKind() {
		return false
	}

	for len(b) > 0 {
		size, head := uint64(8), 0
		if !d.words {
			if size, head = binary.Uvarint(b); head <= 0 {
				return false
			}
		}
		if b = b[head:]; size > uint64(len(b)) {
			return false
		}
		d.add(g, b[:size])
		b = b[size:]
	}
	return true
}

// mergeNumberSet adds what appendNumberSet wrote and returns the bytes after it.
func (d *distinct) mergeNumberSet(g int32, b []byte) (rest []byte, ok bool) {
	prefix, b, ok := textCodec{}.read(b)
	if !ok || len(b) < 9 || d.words != (b[0] == 0) {
		return nil, false
	}
	theirs := numbering{integers: d.words, form: batch.Digits{Prefix: prefix, Width: int(b[0])}}
	pagesSize := (4 + pageBytes) * int(binary.LittleEndian.Uint32(b[1:]))
	count := int(binary.LittleEndian.Uint32(b[5:]))
	if b = b[9:]; pagesSize+4*count > len(b) {
		return nil, false
	}

	pages, largest, ok := readPages(b[:pagesSize])
	numbers := room(d.in.narrow, count)
	if count <= batch.MaxRows {
		d.in.narrow = numbers
	}
	copy(bytesOf(numbers), b[pagesSize:])
	if count > 0 {
		largest = max(largest, slices.Max(numbers))
	}

	switch {
	case !ok || !d.words && !theirs.form.Holds(largest):
		return nil, false
	case d.fix(theirs):
		d.numbersOf(g).absorbPages(&d.numberSpace, pages)
		d.numbersOf(g).addDistinct(&d.numberSpace, numbers)
	default:
		wayWireOther.Hit()
		add := func(x uint32) {
			d.value = theirs.appendValue(d.value[:0], x)
			d.add(g, d.value)
		}
		eachBit(pages, add)
		for _, x := range numbers {
			add(x)
		}
	}
	return b[pagesSize+4*count:], true
}

// readPages decodes pages in ascending order, and finds their largest number.
func readPages(b []byte) (pages []*numberPage, largest uint32, ok bool) {
	for ; len(b) > 0; b = b[4+pageBytes:] {
		at := int(binary.LittleEndian.Uint32(b))
		if at < len(pages) || at >= 1<<(32-pageBits) {
			return nil, 0, false
		}
		pages = grow(pages, at+1)
		pages[at] = new(numberPage)
		copy(bytesOf(pages[at][:]), b[4:])
		for i, w := range slices.Backward(pages[at][:]) {
			if w != 0 {
				largest = uint32(at<<pageBits + 64*i + bits.Len64(w) - 1)
				break
			}
		}
	}
	return pages, largest, true
}
