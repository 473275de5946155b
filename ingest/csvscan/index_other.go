//go:build !amd64

package csvscan

const haveSIMD = false

// markSIMD falls back to markScalar on this architecture.
func markSIMD(data []byte, delimiter, quote byte, ends, quotes, lines []uint64) byteClasses {
	return markScalar(data, delimiter, quote, ends, quotes, lines)
}

func splitFields(fields []Field, separators []uint64, base, start uint32) {
	splitScalar(fields, separators, base, start)
}
