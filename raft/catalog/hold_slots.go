package catalog

import (
	"iter"
	"strings"
	"sync"

	"github.com/assaydb/assay/raft/btree"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/wire"
)

// maxCachedHeldSlots bounds a heldSlotCache to about 3 MB.
const maxCachedHeldSlots = 16 * MaxHeld

// heldSlotCache has the slots of held deliveries by the text of their IDs. Every query under opt-outs asks for them,
// and a held delivery is costly to decode, since it has its table's definition. A delivery never changes its slot.
type heldSlotCache struct {
	mu    sync.Mutex
	slots map[string]Waiting
}

// Waiting is the little that is cheap to know of a delivery that awaits approval.
type Waiting struct {
	ID        schema.ID
	Slot      Slot
	BytesIn   int64 // of its file; 0 for a declaration that there is nothing to send
	Undecided bool  // see Held.IsUndecided
	Question  bool  // see Delivery.HasQuestion
}

func waitingOf(h *Held) Waiting {
	slot := h.Delivery.Slot()
	slot.Source, slot.Period = strings.Clone(slot.Source), strings.Clone(slot.Period) // or they keep the body alive
	d := &h.Delivery
	return Waiting{ID: d.ID, Slot: slot, BytesIn: d.BytesIn, Undecided: h.IsUndecided(), Question: d.HasQuestion()}
}

// WaitingSlots yields the slot of each delivery that Waiting yields.
func (s *Snapshot) WaitingSlots(table uint32) iter.Seq[Slot] {
	return func(yield func(Slot) bool) {
		s.Waiting(table)(func(w Waiting) bool { return yield(w.Slot) })
	}
}

// Waiting yields a table's deliveries that await approval, in the order of their IDs.
func (s *Snapshot) Waiting(table uint32) iter.Seq[Waiting] {
	return func(yield func(Waiting) bool) {
		first := documentKey{table: table, kind: heldKind}
		btree.Ascend(&s.state.documents.bodies, first, func(k documentKey, body string) bool {
			if k.table != table || k.kind != heldKind {
				return false
			}
			return isRejected(body) || yield(s.state.heldSlot(k.name, body))
		})
	}
}

// isRejected decodes only the beginning of a held delivery; see Held.wire.
func isRejected(body string) (rejected bool) {
	r := wire.NewStringReader(body)
	r.Version(heldVersion)
	r.Bool(&rejected)
	return rejected
}

func (s *state) heldSlot(id, body string) Waiting {
	c := s.heldSlots
	if c == nil {
		return waitingOf(readHeld(body))
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if slot, known := c.slots[id]; known {
		return slot
	}

	s.decoded.Add(1)
	slot := waitingOf(readHeld(body))
	if c.slots == nil || len(c.slots) == maxCachedHeldSlots {
		c.slots = map[string]Waiting{}
	}
	c.slots[strings.Clone(id)] = slot
	return slot
}
