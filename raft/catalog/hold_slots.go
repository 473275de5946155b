package catalog

import (
	"iter"
	"strings"
	"sync"

	"github.com/assaydb/assay/raft/btree"
	"github.com/assaydb/assay/storage/wire"
)

// maxCachedHeldSlots bounds a heldSlotCache to about 3 MB.
const maxCachedHeldSlots = 16 * MaxHeld

// heldSlotCache has the slots of held deliveries by the text of their IDs. Every query under opt-outs asks for them,
// and a held delivery is costly to decode, since it has its table's definition. A delivery never changes its slot.
type heldSlotCache struct {
	mu    sync.Mutex
	slots map[string]Slot
}

// WaitingSlots yields the slot of each of a table's deliveries that await approval, in the order of their IDs.
func (s *Snapshot) WaitingSlots(table uint32) iter.Seq[Slot] {
	return func(yield func(Slot) bool) {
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

func (s *state) heldSlot(id, body string) Slot {
	c := s.heldSlots
	if c == nil {
		return readHeld(body).Delivery.Slot()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if slot, known := c.slots[id]; known {
		return slot
	}

	s.decoded.Add(1)
	slot := readHeld(body).Delivery.Slot()
	slot.Source, slot.Period = strings.Clone(slot.Source), strings.Clone(slot.Period) // or they keep the body alive
	if c.slots == nil || len(c.slots) == maxCachedHeldSlots {
		c.slots = map[string]Slot{}
	}
	c.slots[strings.Clone(id)] = slot
	return slot
}
