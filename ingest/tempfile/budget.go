package tempfile

import "golang.org/x/sync/semaphore"

// Budget is the memory in which the loads of a node keep what they would otherwise write to temporary files. Nobody
// waits for it: whoever finds none goes to the disk. A nil Budget has none. It is safe for concurrent use.
type Budget struct {
	free *semaphore.Weighted
	each int64
}

// maxReservation keeps the texts of a column within 32-bit offsets.
const maxReservation = 1 << 30

// NewBudget returns a Budget of some bytes. A third is the most that one file or sort may take, since a load has its
// file, its rows and their sort at once.
func NewBudget(bytes int64) *Budget {
	return &Budget{free: semaphore.NewWeighted(bytes), each: min(bytes/3, maxReservation)}
}

// Reservation is a part of a Budget. The zero value has no bytes.
type Reservation struct {
	budget *Budget
	bytes  int64
}

// GrowTo reports whether the reservation now has at least so many bytes. It must always be given the same budget.
func (r *Reservation) GrowTo(b *Budget, bytes int64) bool {
	if bytes <= r.bytes {
		return true
	}
	if b == nil || bytes > b.each || !b.free.TryAcquire(bytes-r.bytes) {
		return false
	}
	r.budget, r.bytes = b, bytes
	return true
}

// Release gives all bytes back.
func (r *Reservation) Release() {
	if r.bytes > 0 {
		r.budget.free.Release(r.bytes)
		r.bytes = 0
	}
}
