package prefetch

import (
	"context"
	"slices"
	"sync"

	"golang.org/x/sync/semaphore"
)

const (
	maxRequests    = 64        // in flight, per Pool
	objectGapBytes = 128 << 10 // costs about as much CPU time as a request
	spanBytes      = 4 << 20   // per request; a longer range becomes a chain of spans
	spansAhead     = 2         // of the one being read, in a chain
)

// Pool limits the memory and the requests of all Objects that share it.
type Pool struct{ memory, requests *semaphore.Weighted }

// NewPool returns a Pool whose fetched ranges take at most that many bytes.
func NewPool(bytes int64) *Pool {
	return &Pool{memory: semaphore.NewWeighted(bytes), requests: semaphore.NewWeighted(maxRequests)}
}

// Object is a file for which each read is a request with a long wait.
type Object struct {
	Pool  *Pool
	Fetch func(ctx context.Context, p []byte, offset int64) (int, error) // like ReadAt
}

// ReadAt implements io.ReaderAt.
func (o *Object) ReadAt(p []byte, offset int64) (int, error) {
	return o.Fetch(context.Background(), p, offset)
}

// Close implements io.Closer.
func (*Object) Close() error { return nil }

// objectReader serves reads from the spans that it has fetched.
type objectReader struct {
	object *Object
	parent context.Context

	mu      sync.Mutex
	ctx     context.Context // nil until Start
	cancel  context.CancelFunc
	detach  func() bool
	spans   []*span
	stopped bool
}

// span is the range of one request.
type span struct {
	Range
	previous, next *span         // in a chain
	fetched        chan struct{} // nil until the request starts, which needs memory
	data           []byte        // nil if the request failed
}

func (r *objectReader) Start(ranges []Range) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.stopped {
		return
	}
	if r.ctx == nil {
		r.ctx, r.cancel = context.WithCancel(r.parent)
		r.detach = context.AfterFunc(r.parent, r.Stop)
	}

	known := func(c Range) bool { return r.find(c.Offset) != nil && r.find(c.end()-1) != nil }
	for _, whole := range coalesce(slices.DeleteFunc(ranges, known), objectGapBytes, spanBytes) {
		first := len(r.spans)
		var last *span
		for at := whole.Offset; at < whole.end(); at += spanBytes {
			s := &span{Range: Range{at, min(spanBytes, whole.end()-at)}, previous: last}
			if last != nil {
				last.next = s
			}
			r.spans, last = append(r.spans, s), s
		}
		r.advance(r.spans[first])
	}
}

// advance requests s and its successors, and drops what lies well behind it. mu is held.
func (r *objectReader) advance(s *span) {
	if s.previous != nil && s.previous.previous != nil { // a read may begin a little before the end of the last
		r.drop(s.previous.previous)
		s.previous.previous = nil
	}
	for n := 0; s != nil && n <= spansAhead; s, n = s.next, n+1 {
		if s.fetched == nil && r.object.Pool.memory.TryAcquire(s.Bytes) {
			s.fetched = make(chan struct{})
			go r.fetch(s)
		}
	}
}

func (r *objectReader) fetch(s *span) {
	defer close(s.fetched)
	if r.object.Pool.requests.Acquire(r.ctx, 1) != nil {
		return
	}
	defer r.object.Pool.requests.Release(1)

	data := make([]byte, s.Bytes)
	if n, _ := r.object.Fetch(r.ctx, data, s.Offset); n == len(data) {
		s.data = data
	}
}

// drop forgets a span and returns its memory to the pool. mu is held.
func (r *objectReader) drop(s *span) {
	if s.previous != nil {
		s.previous.next = nil
	}
	r.spans = slices.DeleteFunc(r.spans, func(other *span) bool { return other == s })
	if s.fetched != nil {
		r.object.Pool.memory.Release(s.Bytes)
	}
}

// find returns a span that contains offset, or nil. mu is held.
func (r *objectReader) find(offset int64) *span {
	for _, s := range r.spans {
		if s.Offset <= offset && offset < s.end() {
			return s
		}
	}
	return nil
}

// await returns the fetched bytes from offset to the end of their span, or none.
func (r *objectReader) await(offset int64) []byte {
	r.mu.Lock()
	s := r.find(offset)
	if s != nil {
		r.advance(s)
	}
	started := s != nil && s.fetched != nil
	r.mu.Unlock()
	if !started {
		return nil
	}

	if <-s.fetched; s.data == nil {
		return nil
	}
	return s.data[offset-s.Offset:]
}

func (r *objectReader) ReadAt(p []byte, offset int64) (n int, err error) {
	for n < len(p) {
		data := r.await(offset + int64(n))
		if data == nil {
			more, err := r.object.Fetch(r.parent, p[n:], offset+int64(n))
			return n + more, err
		}
		n += copy(p[n:], data)
	}
	return n, nil
}

func (r *objectReader) Stop() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.stopped = true; r.ctx == nil {
		return
	}
	r.cancel()
	r.detach()
	for _, s := range r.spans {
		if s.fetched != nil {
			r.object.Pool.memory.Release(s.Bytes)
		}
	}
	r.spans = nil
}
