package csvscan

import "golang.org/x/sys/cpu"

// haveSIMD reports whether the CPU supports markSIMD.
var haveSIMD = cpu.X86.HasAVX2

// markSIMD marks whole blocks of 64 bytes, 32 at a time.
func markSIMD(data []byte, delimiter, quote byte, ends, quotes []uint64) byteClasses {
	return byteClasses(markAVX2(&data[0], len(ends), delimiter, quote, &ends[0], &quotes[0]))
}

// markAVX2 implements markSIMD for n > 0 blocks.
//
//go:noescape
func markAVX2(data *byte, n int, delimiter, quote byte, ends, quotes *uint64) uint8
