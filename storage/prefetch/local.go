package prefetch

import "os"

const (
	localGapBytes = 16 << 10 // cheaper to read than to skip
	// maxLocalBytes is the part of a range that is requested. Beyond it, the kernel's own read-ahead has got going.
	maxLocalBytes = 8 << 20
)

// localReader tells the kernel which ranges to read. Left to guess, it reads about twice as much of a columnar file,
// and only once the first read of each column has waited.
type localReader struct{ *os.File }

func (l localReader) Start(ranges []Range) {
	conn, err := l.SyscallConn()
	if err != nil {
		return
	}
	_ = conn.Control(func(fd uintptr) { // fails only if the file has been closed meanwhile
		for _, r := range coalesce(ranges, localGapBytes, maxLocalBytes) {
			advise(fd, Range{r.Offset, min(r.Bytes, maxLocalBytes)})
		}
	})
}

func (localReader) Stop() {}
