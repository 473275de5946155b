package mysql

import (
	"sync"

	"github.com/assaydb/assay/storage/errs"
)

// smallCommandBytes is the size up to which a command needs no reservation, so queries and KILL always get through.
const smallCommandBytes = 16 << 10

// memoryPool bounds the commands, prepared statements and long data of all connections. One user gets half of it.
// Results are not counted: each buffers one batch, and admission control bounds their number.
type memoryPool struct {
	limit int

	mu      sync.Mutex
	used    int
	byOwner map[string]int
}

func newMemoryPool(limit int) *memoryPool {
	return &memoryPool{limit: max(limit, 4*maxCommandBytes), byOwner: map[string]int{}}
}

// reservation is a part of the pool. It belongs to one goroutine.
type reservation struct {
	pool  *memoryPool
	owner string
	bytes int
}

func (c *connection) newReservation() reservation {
	return reservation{pool: c.memory, owner: c.process.Principal.Owner()}
}

func (r *reservation) grow(n int) error {
	p := r.pool
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.used+n > p.limit || p.byOwner[r.owner]+n > p.limit/2 {
		return newError(errs.Busy, "connection-memory", 1041,
			"the MySQL connections of this node may hold %d bytes, and those of one user half of that", p.limit).
			WithHint("close prepared statements or connections")
	}
	r.add(n)
	return nil
}

func (r *reservation) shrink(n int) {
	if n > 0 {
		r.pool.mu.Lock()
		defer r.pool.mu.Unlock()
		r.add(-n)
	}
}

func (r *reservation) release() { r.shrink(r.bytes) }

func (r *reservation) add(n int) {
	r.bytes += n
	r.pool.used += n
	if r.pool.byOwner[r.owner] += n; r.pool.byOwner[r.owner] == 0 {
		delete(r.pool.byOwner, r.owner)
	}
}

func (r *reservation) admitCommand(size int) error {
	switch {
	case size > maxCommandBytes:
		return newError(errs.TooLarge, "packet-too-large", 1153, "the limit is %d bytes", maxCommandBytes)
	case size > smallCommandBytes:
		return r.grow(size)
	}
	return nil
}
