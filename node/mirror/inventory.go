package mirror

import (
	"context"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/schema"
	"golang.org/x/sync/errgroup"
)

// inventory tracks the contents of the object store: one listing plus the writes and deletes made since.
type inventory struct {
	mu       sync.Mutex
	segments map[schema.ID]map[string]object.Info // by segment ID, then object key
	files    map[schema.ID]map[string]int64       // by delivery: side files and their sizes
	modified map[schema.ID]time.Time              // by delivery: newest side file
	watches  map[*watch]bool
	summed   map[schema.ID]uint64     // by delivery: the patch after which its list of checksums was written
	proven   map[string]schema.Digest // of copies, as the store has computed them
	touched  map[string]bool          // during a refresh: the keys that were written or deleted

	remainders map[schema.ID]map[string]bool // by stem: those keys of segments that are remainders
}

func newInventory() *inventory {
	return &inventory{
		segments: map[schema.ID]map[string]object.Info{},
		files:    map[schema.ID]map[string]int64{},
		modified: map[schema.ID]time.Time{},
		watches:  map[*watch]bool{},
		summed:   map[schema.ID]uint64{},
		proven:   map[string]schema.Digest{},

		remainders: map[schema.ID]map[string]bool{},
	}
}

// listInventory lists all prefixes concurrently. A list request returns only 1,000 objects, and loads with ack=mirror
// wait for the listing after every leader change.
func listInventory(ctx context.Context, s object.Store) (*inventory, error) {
	inv := newInventory()
	parts, ctx := errgroup.WithContext(ctx)
	for _, prefix := range []string{livePrefix, keptPrefix, stagingPrefix, deliveriesPrefix} {
		parts.Go(func() error {
			return object.Each(ctx, s, prefix, func(i object.Info) error {
				if strings.HasPrefix(i.Key, damagedPrefix) {
					i.Bytes = unknownSize
				}
				inv.add(i)
				return nil
			})
		})
	}
	return inv, parts.Wait()
}

// add records an object. Keys outside the mirror's layout are ignored.
func (inv *inventory) add(i object.Info) {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	inv.addLocked(i)
}

func (inv *inventory) addLocked(i object.Info) {
	inv.touchLocked(i.Key)
	if strings.HasPrefix(i.Key, deliveriesPrefix) {
		if id, err := schema.ParseID(path.Base(path.Dir(i.Key))); err == nil {
			setNested(inv.files, id, path.Base(i.Key), i.Bytes)
			if i.Modified.After(inv.modified[id]) {
				inv.modified[id] = i.Modified
			}
		}
		return
	}

	if id, ok := segmentOf(i.Key); ok {
		setNested(inv.segments, id, i.Key, i)
		if isRemainder(id) {
			setNested(inv.remainders, remainderStem(id), i.Key, true)
		}
	}
}

func setNested[V any](m map[schema.ID]map[string]V, id schema.ID, key string, v V) {
	if m[id] == nil {
		m[id] = map[string]V{}
	}
	m[id][key] = v
}

func (inv *inventory) remove(key string) {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	inv.removeLocked(key)
}

func (inv *inventory) removeLocked(key string) {
	inv.touchLocked(key)
	if strings.HasPrefix(key, deliveriesPrefix) {
		if id, err := schema.ParseID(path.Base(path.Dir(key))); err == nil {
			if delete(inv.files[id], path.Base(key)); len(inv.files[id]) == 0 {
				delete(inv.files, id)
				delete(inv.modified, id)
			}
		}
		return
	}

	if id, ok := segmentOf(key); ok {
		deleteNested(inv.segments, id, key)
		deleteNested(inv.remainders, remainderStem(id), key)
	}
}

func deleteNested[V any](m map[schema.ID]map[string]V, id schema.ID, key string) {
	if delete(m[id], key); len(m[id]) == 0 {
		delete(m, id)
	}
}

// completeCopies returns the keys of the copies of s that have the right size.
func (inv *inventory) completeCopies(s *schema.Segment) (keys []string) {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	for key, i := range inv.segments[s.ID] {
		if i.Bytes == s.Bytes {
			keys = append(keys, key)
		}
	}
	return keys
}

// allCopies returns every object of a segment, complete or not.
func (inv *inventory) allCopies(id schema.ID) (items []object.Info) {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	for _, i := range inv.segments[id] {
		items = append(items, i)
	}
	return items
}

func (inv *inventory) hasFile(delivery schema.ID, name string, bytes int64) bool {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	n, ok := inv.files[delivery][name]
	return ok && n == bytes
}

// expect remembers that a segment's object may come to exist.
func (inv *inventory) expect(key string) {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	id, _ := segmentOf(key)
	if _, known := inv.segments[id][key]; !known {
		inv.addLocked(object.Info{Key: key, Bytes: unknownSize, Modified: time.Now()})
	}
}

// hasAllOf reports whether the store has every file of a delivery, wherever it lies.
func (inv *inventory) hasAllOf(view *catalog.Snapshot, d *catalog.Delivery) bool {
	for s := range view.SegmentsOf(d.ID) {
		if s.Location == "" && len(inv.completeCopies(s)) == 0 {
			return false
		}
	}
	return !slices.ContainsFunc(d.Files, func(f catalog.File) bool { return !inv.hasFile(d.ID, f.Name, f.Bytes) })
}

// invalidate stops counting an object as a copy, but remembers that it may exist.
func (inv *inventory) invalidate(key string) {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	inv.invalidateLocked(key)
}

func (inv *inventory) invalidateLocked(key string) {
	id, _ := segmentOf(key)
	inv.addLocked(object.Info{Key: key, Bytes: unknownSize, Modified: inv.segments[id][key].Modified})
}

// watch detects writes and deletes of one key. Both are recorded in the inventory before they reach the store, so a
// read during which the watch stayed untouched did not race with one.
type watch struct {
	key     string
	touched bool
}

func (inv *inventory) watch(key string) (w *watch, stop func()) {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	w = &watch{key: key}
	inv.watches[w] = true
	return w, func() {
		inv.mu.Lock()
		defer inv.mu.Unlock()
		delete(inv.watches, w)
	}
}

func (inv *inventory) touchLocked(key string) {
	delete(inv.proven, key)
	if inv.touched != nil {
		inv.touched[key] = true
	}
	for w := range inv.watches {
		w.touched = w.touched || w.key == key
	}
}

// invalidateUntouched invalidates the watched key unless it was written or deleted, and reports whether it did.
func (inv *inventory) invalidateUntouched(w *watch) bool {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	if w.touched {
		return false
	}
	inv.invalidateLocked(w.key)
	return true
}

// hasSums reports whether a delivery's list of checksums is current. A patch changes it without changing its size.
func (inv *inventory) hasSums(d *catalog.Delivery, sums string) bool {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	return inv.files[d.ID][sumsFile] == int64(len(sums)) && inv.summed[d.ID] == d.Patched
}

func (inv *inventory) noteSums(d *catalog.Delivery) {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	if d.Patched != 0 {
		inv.summed[d.ID] = d.Patched
	}
}

// noteProof remembers the checksum of a copy that has just been made.
func (inv *inventory) noteProof(key string, sum schema.Digest) {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	inv.proven[key] = sum
}

// takeProof returns that checksum once, or zero.
func (inv *inventory) takeProof(key string) schema.Digest {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	defer delete(inv.proven, key)
	return inv.proven[key]
}
