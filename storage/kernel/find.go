package kernel

import (
	"bytes"
	"encoding/binary"
	"unsafe"
)

// Finder searches a text column for a substring. It scans the column's data as one string and maps each hit to its row,
// so it does no per-row work between hits. A Finder is immutable.
type Finder struct {
	needle []byte
	at     int // offset in needle of the first byte to scan for
	gap    int // distance from there to the second
}

// NewFinder prepares a search for a nonempty needle. It scans for the two bytes that are likely to be rarest.
func NewFinder(needle []byte) *Finder {
	f := &Finder{needle: bytes.Clone(needle)}
	i, j := 0, len(needle)-1
	for k := range needle {
		if byteFrequency(needle[k]) < byteFrequency(needle[i]) {
			i = k
		}
	}

	if i == j {
		j = 0
	}

	for k := range needle {
		if k != i && byteFrequency(needle[k]) < byteFrequency(needle[j]) {
			j = k
		}
	}
	f.at, f.gap = min(i, j), max(i, j)-min(i, j)
	return f
}

// byteFrequency ranks a byte by how often it occurs in codes, paths and names.
func byteFrequency(c byte) int {
	switch {
	case bytes.IndexByte([]byte(" /-_.:,0123456789"), c) >= 0:
		return 3
	case bytes.IndexByte([]byte("aeinorst"), c) >= 0:
		return 2
	case c >= 'a' && c <= 'z':
		return 1
	}
	return 0
}

// Select appends the rows that contain the needle. Row i is data[off[i]:off[i+1]].
func (f *Finder) Select(dst []int32, data []byte, off []uint32) []int32 {
	if len(off) < 2 {
		return dst
	}

	row, end := 0, int(off[len(off)-1])
	for at := int(off[0]); ; {
		hit := f.index(data[at:end])
		if hit < 0 {
			return dst
		}

		at += hit
		row = rowAt(off, row, uint32(at))
		next := int(off[row+1])
		if at+len(f.needle) > next { // the hit straddles two rows
			at++
			continue
		}

		dst = append(dst, int32(row))
		if at = next; row+2 == len(off) {
			return dst
		}
	}
}

// rowAt returns the row that contains byte offset at, galloping forward from row.
func rowAt(off []uint32, row int, at uint32) int {
	step := 1
	for row+step < len(off)-1 && off[row+step] <= at {
		row += step
		step *= 2
	}
	for ; step > 0; step /= 2 {
		if row+step < len(off)-1 && off[row+step] <= at {
			row += step
		}
	}
	return row
}

// index is bytes.Index.
func (f *Finder) index(s []byte) int {
	at := 0
	for haveSIMD {
		blocks := (len(s) - at - f.at - f.gap) / 32
		if blocks <= 0 {
			break
		}

		n := findPairAVX2(unsafe.SliceData(s[at+f.at:]), blocks, f.gap, uint64(f.needle[f.at]),
			uint64(f.needle[f.at+f.gap]))
		if at += n; n == 32*blocks {
			break
		}
		if bytes.HasPrefix(s[at:], f.needle) {
			return at
		}
		at++
	}

	if i := bytes.Index(s[at:], f.needle); i >= 0 {
		return at + i
	}
	return -1
}

// SelectPrefix appends the rows of a text column that start with prefix.
func SelectPrefix(dst []int32, data []byte, off []uint32, prefix []byte) []int32 {
	var head [8]byte
	n := uint32(copy(head[:], prefix))
	want, mask := binary.LittleEndian.Uint64(head[:]), ^uint64(0)>>(64-8*n)
	if n == 0 {
		mask = 0
	}

	rows, begin := max(len(off)-1, 0), len(dst)
	at := begin
	dst = append(dst, make([]int32, rows)...)
	for i := range rows {
		lo, hi := off[i], off[i+1]
		dst[at] = int32(i)
		if int(lo)+8 > len(data) {
			at += int(b2i(bytes.HasPrefix(data[lo:hi], prefix)))
			continue
		}
		at += int(b2i((binary.LittleEndian.Uint64(data[lo:])^want)&mask == 0 && hi-lo >= n))
	}

	if len(prefix) <= 8 {
		return dst[:at]
	}

	matches := dst[:begin]
	for _, i := range dst[begin:at] {
		if bytes.HasPrefix(data[off[i]:off[i+1]], prefix) {
			matches = append(matches, i)
		}
	}
	return matches
}
