package temporary

import (
	"sync"

	"github.com/assaydb/assay/storage/bytesize"
	"github.com/assaydb/assay/storage/errs"
)

// Pool bounds the memory of a node's temporary tables. One owner gets half of it. It is safe for concurrent use.
type Pool struct {
	limit int64

	mu      sync.Mutex
	used    int64
	byOwner map[string]int64
}

// NewPool returns a pool of limit bytes.
func NewPool(limit int64) *Pool { return &Pool{limit: limit, byOwner: map[string]int64{}} }

// Bytes returns the memory in use.
func (p *Pool) Bytes() int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.used
}

// add changes an owner's share. Only growth can fail.
func (p *Pool) add(owner string, bytes int64) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if bytes > 0 && (p.used+bytes > p.limit || p.byOwner[owner]+bytes > p.limit/2) {
		return errFull("the temporary tables of this node may hold %s, and those of one user half of that",
			bytesize.Format(p.limit)).
			WithHint("drop those that you no longer need, keep fewer columns, or use a stored table")
	}

	p.used += bytes
	if p.byOwner[owner] += bytes; p.byOwner[owner] == 0 {
		delete(p.byOwner, owner)
	}
	return nil
}

func errFull(format string, args ...any) *errs.Error {
	e := errs.New(errs.Limit, "temporary-full", format, args...)
	e.MySQL = 1114
	return e
}
