package prefetch

import (
	"context"
	"io"
	"os"
	"sync/atomic"
)

const (
	localGapBytes    = 16 << 10 // cheaper to read than to skip
	minDirectBytes   = 64 << 10 // a shorter range is not worth a goroutine
	localWindowBytes = 16 << 20
	// blockBytes is the alignment of a direct read's offset, length and memory. Go aligns buffers of whole blocks.
	blockBytes = 4096
	// maxAdviceBytes is the part of a range that the kernel is told of. Beyond it, its own read-ahead has got going.
	maxAdviceBytes = 8 << 20
)

// localFile reads ahead on a disk. Left to guess, the kernel reads about twice as much of a columnar file, and only
// once the first read of each column has waited.
//
// A range that is needed for the first time bypasses the kernel's cache. Filling that page by page costs more CPU time
// than decoding, and the decoded pages are cached anyway. A range that is needed again has evidently not stayed in
// that cache, so the kernel is told to read it into its own.
type localFile struct {
	*os.File
	pool     *Pool
	noDirect atomic.Bool // a direct read has failed, as it does on some file systems
}

// Local returns a ReaderAt for which New prefetches, if r is an *os.File, and r otherwise.
func (p *Pool) Local(r io.ReaderAt) io.ReaderAt {
	if f, ok := r.(*os.File); ok {
		return &localFile{File: f, pool: p}
	}
	return r
}

func (f *localFile) plan(ranges []Range) (direct []Range) {
	f.control(func(fd uintptr) {
		needed := int64(0)
		for _, r := range coalesce(ranges, spanBytes, func(gap, _, _ int64) bool { return gap <= localGapBytes }) {
			memory := min(r.Bytes, spanBytes)
			if r.Bytes < minDirectBytes || f.noDirect.Load() || !isUncached(fd, r) ||
				f.pool.isRepeated(f.Name(), r.Offset) || !f.pool.hasRoom(needed+memory) {
				advise(fd, Range{r.Offset, min(r.Bytes, maxAdviceBytes)})
				continue
			}
			needed += memory
			first := r.Offset / blockBytes * blockBytes
			direct = append(direct, Range{first, (r.end() - first + blockBytes - 1) / blockBytes * blockBytes})
		}
	})
	return direct
}

func (*localFile) window() int64 { return localWindowBytes }

func (*localFile) largest() int64 { return spanBytes }

func (f *localFile) fetch(_ context.Context, p []byte, offset int64) (n int) {
	f.control(func(fd uintptr) { n = readDirect(fd, p, offset) })
	if n == 0 {
		f.noDirect.Store(true)
	}
	return n
}

func (f *localFile) read(_ context.Context, p []byte, offset int64) (int, error) {
	return f.ReadAt(p, offset)
}

// control calls use with the descriptor, unless the file has been closed meanwhile.
func (f *localFile) control(use func(fd uintptr)) {
	if conn, err := f.SyscallConn(); err == nil {
		_ = conn.Control(use)
	}
}
