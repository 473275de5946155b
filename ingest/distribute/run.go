package distribute

import (
	"fmt"
	"io"
	"os"
	"sync"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/rows"
	"github.com/assaydb/assay/ingest/source"
)

// run is one request to a worker, which reads it while it grows. Its bytes stay on disk so that it can be retried
// locally: in the upload's spool if that is UTF-8, otherwise in a file of its own.
type run struct {
	node     string
	text     *os.File
	ownsFile bool  // the file is not the spool
	size     int64 // bytes of text; like records and span, owned by the scanning goroutine

	records int64
	span    int64      // bytes of the records
	result  *result    // nil until a usable result arrives
	reader  *runReader // the request body

	mu     sync.Mutex
	more   sync.Cond
	spans  []span
	unsent int64 // bytes that the worker has not read yet
	ended  bool  // nothing will be added
}

// span is part of a request: a header in memory, then a range of the run's file.
type span struct {
	head     []byte
	at, size int64
}

func (c *Coordinator) newRun(node string) (*run, error) {
	r := &run{node: node, text: c.load.Spool, spans: []span{{head: c.spec}}}
	if c.load.Spool == nil || c.load.File.Dialect.Charset != string(source.UTF8) {
		f, err := os.CreateTemp(c.cfg.Local.Sort.TempDir, "share-*")
		if err != nil {
			return nil, fmt.Errorf("create run file: %w", err)
		}
		r.text, r.ownsFile = f, true
	}
	r.more.L = &r.mu
	r.reader = &runReader{run: r}
	return r, nil
}

// appendChunk adds a chunk's records. On error it adds nothing.
func (r *run) appendChunk(ch *rows.Chunk, file *dialect.File) error {
	first := &ch.Records[0]
	data, offset := ch.Data[first.Start:], first.Offset+file.BaseOffset
	p := span{spanHeader(len(data), offset, first.Line+file.BaseLine), offset, int64(len(data))}
	if r.ownsFile {
		p.at = r.size
		if _, err := r.text.WriteAt(data, p.at); err != nil {
			return fmt.Errorf("write run file: %w", err)
		}
	}
	r.size += p.size
	r.records += int64(len(ch.Records))
	r.span += ch.Span()

	r.mu.Lock()
	defer r.mu.Unlock()
	r.spans, r.unsent = append(r.spans, p), r.unsent+p.size
	r.more.Broadcast()
	return nil
}

// backlog returns the number of unsent bytes.
func (r *run) backlog() int64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.unsent
}

// end marks the run as complete.
func (r *run) end() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.ended {
		r.ended, r.spans = true, append(r.spans, span{head: []byte{endOfSpans}})
	}
	r.more.Broadcast()
}

// reopen reads a complete run from the start.
func (r *run) reopen() io.ReadCloser { return &runReader{run: r} }

func (r *run) remove() {
	r.result.remove()
	if r.ownsFile {
		r.text.Close()
		os.Remove(r.text.Name())
	}
}

// runReader reads a run, blocking for more spans until the run ends.
type runReader struct {
	run    *run
	next   int   // index of the current span
	done   int64 // bytes read from it
	closed bool
}

// currentSpan waits for the span to read.
func (r *runReader) currentSpan() (p span, err error) {
	run := r.run
	run.mu.Lock()
	defer run.mu.Unlock()

	for r.next == len(run.spans) && !run.ended && !r.closed {
		run.more.Wait()
	}

	switch {
	case r.closed:
		return p, io.ErrClosedPipe
	case r.next == len(run.spans):
		return p, io.EOF
	}
	return run.spans[r.next], nil
}

// Read implements io.Reader. It continues into the next span if that does not block.
func (r *runReader) Read(b []byte) (n int, err error) {
	for n < len(b) {
		p, err := r.currentSpan()
		if err != nil {
			return n, err
		}

		head := int64(len(p.head))
		if r.done < head {
			k := copy(b[n:], p.head[r.done:])
			n, r.done = n+k, r.done+int64(k)
		} else {
			k, err := r.run.text.ReadAt(b[n:min(int64(len(b)), int64(n)+head+p.size-r.done)], p.at+r.done-head)
			if n, r.done = n+k, r.done+int64(k); err != nil && r.done < head+p.size {
				return n, fmt.Errorf("read run file: %w", noEOF(err))
			}
		}

		if r.done == head+p.size && r.advance(&p) {
			return n, nil
		}
	}
	return n, nil
}

// advance moves to the next span and reports whether it has yet to arrive.
func (r *runReader) advance(p *span) bool {
	r.run.mu.Lock()
	defer r.run.mu.Unlock()
	r.next, r.done = r.next+1, 0
	if r == r.run.reader {
		r.run.unsent -= p.size
	}
	return r.next == len(r.run.spans)
}

// Close interrupts a blocked Read. The run stays intact.
func (r *runReader) Close() error {
	r.run.mu.Lock()
	defer r.run.mu.Unlock()
	r.closed = true
	r.run.more.Broadcast()
	return nil
}
