package prefetch

import (
	"math/bits"
	"sync"
)

// spareBuffers holds the buffers of finished spans by size class. Fresh memory costs more than a direct read into it.
var spareBuffers [4 * 64]sync.Pool

// sizeClass rounds n up to 5, 6, 7 or 8 times a power of two, unless it is smaller.
func sizeClass(n int64) (class int, size int64) {
	shift := max(bits.Len64(uint64(n-1))-3, 0)
	steps := (n-1)>>shift + 1
	return 4*shift + int(steps), steps << shift
}

// newBuffer returns n > 0 bytes of any content.
func newBuffer(n int64) []byte {
	class, size := sizeClass(n)
	if spare, ok := spareBuffers[class].Get().(*[]byte); ok {
		return (*spare)[:n]
	}
	return make([]byte, n, size)
}

// recycle takes back a result of newBuffer, or nil.
func recycle(b []byte) {
	if b != nil {
		class, _ := sizeClass(int64(cap(b)))
		spareBuffers[class].Put(&b)
	}
}
