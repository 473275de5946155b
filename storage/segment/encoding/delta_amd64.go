package encoding

import "golang.org/x/sys/cpu"

// deltaLayout locates eight packed values of one width. Each pair of them lies within 16 bytes.
type deltaLayout struct {
	shuffle [64]byte  // moves the eight bytes around each value to its lane
	shift   [8]uint64 // bits before each value in its lane
	pairs   [4]int64  // byte offset of each pair
	width   int64
	mask    uint64
}

var deltaLayouts = func() (all [maxWordWidth + 1]deltaLayout) {
	for width := range all {
		l := &all[width]
		l.width, l.mask = int64(width), 1<<width-1
		for i := range 8 {
			pair := i &^ 1 * width / 8
			l.pairs[i/2], l.shift[i] = int64(pair), uint64(i*width%8)
			for b := range 8 {
				l.shuffle[8*i+b] = byte(i*width/8 - pair + b)
			}
		}
	}
	return all
}()

// addDeltasAVX2 decodes groups >= 1 of eight values. It may read 16 bytes beyond them.
//
//go:noescape
func addDeltasAVX2(dst *int64, packed *byte, groups int, layout *deltaLayout, last, least int64)

// addDeltasSIMD decodes a multiple of eight values from the start of a miniblock, and returns how many.
func addDeltasSIMD(dst []int64, packed []byte, width uint, last, least int64) int {
	groups := len(dst) / 8
	if !cpu.X86.HasAVX2 || width > maxWordWidth || groups == 0 || len(packed) < groups*int(width)+16 {
		return 0
	}
	addDeltasAVX2(&dst[0], &packed[0], groups, &deltaLayouts[width], last, least)
	return 8 * groups
}
