package prefetch

import (
	"hash/maphash"
	"sync/atomic"

	"golang.org/x/sync/semaphore"
)

// The reads that heavy queries have in flight per Pool. A Link paces those that reach a store; this limit bounds the
// threads of those that a cache on disk answers.
const maxDiskReads, maxObjectReads = 64, 2 * MaxRequests

// Pool limits the memory and the requests of all files that share it.
type Pool struct {
	bytes               int64
	scans               atomic.Int64 // that read Objects
	memory              *semaphore.Weighted
	smallMemory         int64 // what heavy queries leave free
	requests, diskReads *gate // apart, so that a silent bucket holds up no disk

	seed   maphash.Seed
	recent [1 << 16]atomic.Uint32 // hashes of ranges; a new one replaces the one in its place
}

// NewPool returns a Pool whose fetched ranges take at most that many bytes.
func NewPool(bytes int64) *Pool {
	return &Pool{
		bytes:       bytes,
		memory:      semaphore.NewWeighted(bytes),
		smallMemory: bytes / 8,
		requests:    newGate(maxObjectReads),
		diskReads:   newGate(maxDiskReads),
		seed:        maphash.MakeSeed(),
	}
}

// hasRoom reports whether that much memory is free at the moment.
func (p *Pool) hasRoom(bytes int64) bool {
	free := p.memory.TryAcquire(bytes)
	if free {
		p.memory.Release(bytes)
	}
	return free
}

// isRepeated notes a read at an offset of a file, and reports whether the pool remembers an earlier one.
func (p *Pool) isRepeated(name string, offset int64) bool {
	h := maphash.String(p.seed, name) ^ maphash.Comparable(p.seed, offset)
	return p.recent[h%uint64(len(p.recent))].Swap(uint32(h>>32)) == uint32(h>>32)
}
