package sources

import (
	"maps"
	"slices"
	"sync"

	"github.com/assaydb/assay/raft/catalog"
)

// Index follows the codes that are listed or have ever delivered, so that a query or a load need not decode every
// delivery. The zero value is ready for concurrent use.
type Index struct {
	mu          sync.Mutex
	epoch       uint64
	index       uint64 // up to which delivered is complete
	listVersion uint64
	delivered   map[string]bool
	twins       *Twins
}

// TwinsIn is Index.Twins for callers that seldom ask.
func TwinsIn(snap *catalog.Snapshot) *Twins { return new(Index).Twins(snap) }

// Twins returns the codes as of snap or a later snapshot. It returns the same pointer until they change. snap must be
// committed, and no preview.
func (x *Index) Twins(snap *catalog.Snapshot) *Twins {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.twins == nil || x.epoch != snap.Epoch() {
		x.epoch, x.index = snap.Epoch(), 0
		x.delivered, x.twins = map[string]bool{}, nil
	} else if snap.Index() <= x.index {
		return x.twins
	}

	var added []string
	add := func(code string) {
		if !x.delivered[code] {
			x.delivered[code] = true
			added = append(added, code)
		}
	}
	for _, t := range append(snap.Tables(), snap.DroppedTables()...) {
		for slot := range snap.WaitingSlots(t.ID) {
			add(slot.Source)
		}
		if x.index == 0 || snap.TableChanged(t.ID) > x.index {
			for _, code := range snap.SourceNames(t.ID) {
				add(code)
			}
		}
	}
	x.index = snap.Index()

	if x.twins == nil || x.listVersion != Version(snap) {
		var listed []Source
		for s, err := range All(snap) {
			if err != nil { // a damaged entry declares nothing, so wishes cover its twins
				continue
			}
			listed = append(listed, s)
		}
		x.twins = NewTwins(slices.Collect(maps.Keys(x.delivered)), listed)
		x.listVersion = Version(snap)
	} else if len(added) > 0 {
		x.twins = x.twins.knowing(added)
	}
	return x.twins
}
