package source

import (
	"context"
	"fmt"
	"io"
	"sync"

	"github.com/assaydb/assay/storage/panics"
)

// ReadAhead reads in its own goroutine, so that decompression, hashing and spooling overlap with the scan. Its queue is
// bounded.
type ReadAhead struct {
	spool  io.Writer // receives every byte before the consumer does
	full   chan aheadBlock
	free   chan []byte
	stop   context.CancelFunc
	unread []byte
	buf    []byte
	err    error
}

type aheadBlock struct {
	data []byte
	err  error
}

// aheadBuffers has the blocks of files that were read to their end.
var aheadBuffers = sync.Pool{New: func() any { return new([aheadBlockBytes]byte) }}

const (
	aheadBlocks     = 4
	aheadBlockBytes = 256 << 10
	aheadFirstBytes = 16 << 10 // read into the first block, so that the consumer can start
)

// NewReadAhead starts reading r, and copies all of it to spool. Pass io.Discard if no copy is needed.
func NewReadAhead(ctx context.Context, r io.Reader, spool io.Writer) *ReadAhead {
	ctx, stop := context.WithCancel(ctx)
	a := &ReadAhead{
		spool: spool,
		full:  make(chan aheadBlock, aheadBlocks),
		free:  make(chan []byte, aheadBlocks),
		stop:  stop,
	}
	for range aheadBlocks {
		a.free <- nil
	}
	go a.run(ctx, r)
	return a
}

func (a *ReadAhead) run(ctx context.Context, r io.Reader) {
	defer close(a.full)
	for size := aheadFirstBytes; ; size = aheadBlockBytes {
		var buf []byte
		select {
		case <-ctx.Done():
			a.full <- aheadBlock{err: context.Cause(ctx)} // cannot block: one buffer is not in the queue
			return
		case buf = <-a.free:
		}

		if buf == nil {
			buf = aheadBuffers.Get().(*[aheadBlockBytes]byte)[:]
		}

		n, err := a.fill(buf[:size], r)
		a.full <- aheadBlock{buf[:n], err}
		if err != nil {
			return
		}
	}
}

// fill reads the next block, and spools it.
func (a *ReadAhead) fill(buf []byte, r io.Reader) (_ int, err error) {
	defer panics.Recover(nil, &err)
	n, err := io.ReadFull(r, buf)
	if err == io.ErrUnexpectedEOF { // from ReadFull; a wrapped one means a truncated archive
		err = io.EOF
	}
	if _, spoolErr := a.spool.Write(buf[:n]); spoolErr != nil {
		return 0, fmt.Errorf("spool the upload: %w", spoolErr)
	}
	return n, err
}

// Read implements io.Reader.
func (a *ReadAhead) Read(p []byte) (int, error) {
	for len(a.unread) == 0 {
		if a.buf != nil {
			a.free <- a.buf[:cap(a.buf)]
			a.buf = nil
		}
		if a.err != nil {
			a.recycle()
			return 0, a.err
		}

		b, ok := <-a.full
		if !ok {
			a.err = io.ErrClosedPipe
			continue
		}

		a.unread, a.buf, a.err = b.data, b.data, b.err
	}

	n := copy(p, a.unread)
	a.unread = a.unread[n:]
	return n, nil
}

// recycle returns the free blocks to the pool. Close does not, because a Read may still be copying from one.
func (a *ReadAhead) recycle() {
	for {
		select {
		case buf := <-a.free:
			if buf != nil {
				aheadBuffers.Put((*[aheadBlockBytes]byte)(buf))
			}
		default:
			return
		}
	}
}

// Close stops the goroutine and waits for it.
func (a *ReadAhead) Close() {
	a.stop()
	for range a.full { // it is closed when the goroutine ends
	}
}
