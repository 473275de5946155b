package storage

import (
	"errors"
	"io/fs"
	"path/filepath"
	"sync"
	"time"

	"github.com/assaydb/assay/storage/schema"
)

// Inventory is an in-memory set of the store's files, at about 40 bytes per file. It records that a file was installed
// completely, not that it is still intact. It stays empty until the first call of Store.Inventory, so a single node
// pays nothing for it.
type Inventory struct {
	mu           sync.RWMutex
	lastUsed     map[schema.ID]uint32 // file key -> last arrival or open, in seconds after since; nil while disabled
	since        time.Time
	changed      map[schema.ID]bool // added (true) or removed during a walk; overrides its listing; nil between walks
	healedFiles  []Replica          // healed files not yet collected
	healedSignal chan struct{}

	walkMu sync.Mutex // one walk at a time
}

// maxHealed limits the backlog of healed files. Files beyond it are found by the next full comparison with the catalog.
const maxHealed = 1 << 16

// Inventory returns the store's inventory. The first call builds it by walking the data directory.
func (s *Store) Inventory() (*Inventory, error) {
	s.inventory.mu.RLock()
	known := s.inventory.lastUsed != nil && s.inventory.changed == nil
	s.inventory.mu.RUnlock()
	if known {
		return &s.inventory, nil
	}
	return &s.inventory, s.RefreshInventory()
}

// RefreshInventory walks the data directory and corrects the inventory, in case files were deleted externally.
func (s *Store) RefreshInventory() error {
	v := &s.inventory
	v.walkMu.Lock()
	defer v.walkMu.Unlock()

	v.mu.Lock()
	if v.lastUsed == nil {
		v.lastUsed, v.since, v.healedSignal = map[schema.ID]uint32{}, time.Now(), make(chan struct{}, 1)
	}

	v.changed = map[schema.ID]bool{}
	v.mu.Unlock()
	found := map[schema.ID]bool{}
	var failed error
	err := s.dir.eachDelivery(func(o Orphan) {
		entries, err := s.fs.ReadDir(s.dir.deliveryDir(o.Table, o.Delivery))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			failed = diskError("read directory", s.dir.deliveryDir(o.Table, o.Delivery), err)
		}
		for _, e := range entries {
			found[nameKey(o.Delivery, e.Name())] = true
		}
	})
	v.reconcile(found, errors.Join(err, failed) == nil)
	return errors.Join(err, failed)
}

// nameKey returns the inventory key of a file in a delivery's directory.
func nameKey(delivery schema.ID, name string) schema.ID {
	if id, ok := segmentID(name); ok {
		return id
	}
	return fileKey(delivery, name)
}

// reconcile adds the files that a walk found and, if the walk was complete, removes all others. Changes made during the
// walk take precedence.
func (inv *Inventory) reconcile(found map[schema.ID]bool, complete bool) {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	for key := range found {
		_, known := inv.lastUsed[key]
		if _, changed := inv.changed[key]; !known && !changed {
			inv.lastUsed[key] = 0
		}
	}

	for key := range inv.lastUsed {
		if complete && !found[key] && !inv.changed[key] {
			delete(inv.lastUsed, key)
		}
	}
	inv.changed = nil
}

// now returns the current time in the unit of lastUsed. mu is held.
func (inv *Inventory) now() uint32 { return uint32(time.Since(inv.since)/time.Second) + 1 }

// Has reports whether the file with the given key is on this node.
func (inv *Inventory) Has(key schema.ID) bool {
	inv.mu.RLock()
	defer inv.mu.RUnlock()
	_, ok := inv.lastUsed[key]
	return ok
}

// Len is the number of files.
func (inv *Inventory) Len() int {
	inv.mu.RLock()
	defer inv.mu.RUnlock()
	return len(inv.lastUsed)
}

// IdleTime returns the time since a file arrived or was last opened. An untouched file counts as older than the
// inventory.
func (inv *Inventory) IdleTime(key schema.ID) time.Duration {
	inv.mu.RLock()
	defer inv.mu.RUnlock()
	return time.Duration(inv.now()-inv.lastUsed[key]) * time.Second
}

// DrainHealed returns the files healed since the last call, and a channel that signals new ones.
func (inv *Inventory) DrainHealed() ([]Replica, <-chan struct{}) {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	out := inv.healedFiles
	inv.healedFiles = nil
	return out, inv.healedSignal
}

func (inv *Inventory) add(key schema.ID) {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	if inv.lastUsed != nil {
		inv.lastUsed[key] = inv.now()
	}
	if inv.changed != nil {
		inv.changed[key] = true
	}
}

func (inv *Inventory) recordHealed(c Replica) {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	if inv.lastUsed == nil || len(inv.healedFiles) == maxHealed {
		return
	}
	inv.healedFiles = append(inv.healedFiles, c)
	select {
	case inv.healedSignal <- struct{}{}:
	default:
	}
}

// touch updates a file's time of last use. It takes the write lock at most once per second and file.
func (inv *Inventory) touch(key schema.ID) {
	inv.mu.RLock()
	now := uint32(0)
	if inv.lastUsed != nil {
		now = inv.now()
	}

	used, ok := inv.lastUsed[key]
	inv.mu.RUnlock()
	if !ok || used == now {
		return
	}

	inv.mu.Lock()
	defer inv.mu.Unlock()
	if _, ok := inv.lastUsed[key]; ok {
		inv.lastUsed[key] = now
	}
}

func (inv *Inventory) remove(key schema.ID) {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	delete(inv.lastUsed, key)
	if inv.changed != nil {
		inv.changed[key] = false
	}
}

// pathKey returns the inventory key of the file at path.
func pathKey(path string) (key schema.ID, ok bool) {
	delivery, err := schema.ParseID(filepath.Base(filepath.Dir(path)))
	return nameKey(delivery, filepath.Base(path)), err == nil
}
