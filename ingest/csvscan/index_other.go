//go:build !amd64

package csvscan

const haveSIMD = false

// markSIMD falls back to markScalar on this architecture.
func markSIMD(data []byte, delimiter, quote byte, ends, quotes []uint64) byteClasses {
	return markScalar(data, delimiter, quote, ends, quotes)
}
