package csvscan

import "golang.org/x/sys/cpu"

// haveSIMD reports whether the CPU supports the assembly routines.
var haveSIMD = cpu.X86.HasAVX2 && cpu.X86.HasBMI1

// markSIMD marks whole blocks of 64 bytes, 32 at a time.
func markSIMD(data []byte, delimiter, quote byte, ends, quotes, lines []uint64) byteClasses {
	return byteClasses(markAVX2(&data[0], len(ends), delimiter, quote, &ends[0], &quotes[0], &lines[0]))
}

// markAVX2 implements markSIMD for n > 0 blocks.
//
//go:noescape
func markAVX2(data *byte, n int, delimiter, quote byte, ends, quotes, lines *uint64) uint8

// splitFields is like splitScalar. fields must have room for splitSlack more elements.
func splitFields(fields []Field, separators []uint64, base, start uint32) {
	if !haveSIMD {
		splitScalar(fields, separators, base, start)
		return
	}
	fields[0].Start = start
	splitBMI(&fields[0], &separators[0], len(separators), base)
}

// splitBMI writes at least twelve fields per word, however few there are, to avoid mispredicted branches.
//
//go:noescape
func splitBMI(fields *Field, separators *uint64, n int, base uint32)
