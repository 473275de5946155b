package mirror

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/assaydb/assay/storage/durable"
)

const (
	directoryFile = "MIRRORS"
	directoryKind = "mirrors"
)

// site tells a data directory from its copies.
type site struct {
	Place string `json:"place"` // host and path
	// Lock names the directory's lock file until the machine restarts. Whoever holds that lock knows that any other
	// process with it has ended.
	Lock string `json:"lock"`
}

// Directory is what a data directory remembers of its mirrors. It is safe for concurrent use.
type Directory struct {
	path string // empty if nothing is stored
	site site

	mu     sync.Mutex
	memory memory
}

type memory struct {
	Site     site                `json:"site"`     // where it was when its cluster last proved to be the writer
	Location string              `json:"location"` // of that mirror
	Mirrors  map[string]standing `json:"mirrors"`  // by the name of the store
}

// standing is a directory's relation to one mirror.
type standing struct {
	Refusal string `json:"refusal,omitempty"` // why it must never write there again

	// Since AwaySince, its cluster has not been seen to write there. The catalog was at AwayIndex then, so whatever the
	// mirror has beyond that is another's.
	AwaySince time.Time `json:"away_since,omitzero"`
	AwayIndex uint64    `json:"away_index,omitempty"`
}

// OpenDirectory reads the memory of a data directory. If that is missing or damaged, the mirror must convince anew.
func OpenDirectory(data, lock string) *Directory {
	host, _ := os.Hostname()
	abs, _ := filepath.Abs(data)
	d := &Directory{path: filepath.Join(data, directoryFile), site: site{host + ":" + abs, lock}}
	if _, body, err := durable.Read(d.path, directoryKind); err != nil || json.Unmarshal(body, &d.memory) != nil {
		d.memory = memory{}
	}
	return d
}

func (d *Directory) read() memory {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.memory
}

func (d *Directory) update(change func(*memory)) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	old, next := d.memory, d.memory
	next.Mirrors = map[string]standing{}
	maps.Copy(next.Mirrors, old.Mirrors)
	change(&next)

	same := next.Site == old.Site && next.Location == old.Location && maps.Equal(next.Mirrors, old.Mirrors)
	if !same && d.path != "" {
		body, err := json.Marshal(next)
		if err == nil {
			err = durable.Write(d.path, directoryKind, 1, body)
		}
		if err != nil {
			return fmt.Errorf("write %s: %w", d.path, err)
		}
	}
	d.memory = next
	return nil
}

// Leave notes that the catalog goes on from an index without the given stores and those known, until confirm.
func (d *Directory) Leave(index uint64, stores ...string) error {
	return d.update(func(m *memory) {
		for _, store := range slices.AppendSeq(stores, maps.Keys(m.Mirrors)) {
			if s := m.Mirrors[store]; s.AwaySince.IsZero() {
				s.AwaySince, s.AwayIndex = time.Now().UTC(), index
				m.Mirrors[store] = s
			}
		}
	})
}

// confirm notes that this node's cluster is the writer.
func (d *Directory) confirm(store, location string) error {
	return d.update(func(m *memory) {
		m.Site, m.Location = d.site, location
		m.Mirrors[store] = standing{Refusal: m.Mirrors[store].Refusal}
	})
}

func (d *Directory) refuse(store, location, reason string) error {
	return d.update(func(m *memory) { m.Location, m.Mirrors[store] = location, standing{Refusal: reason} })
}

// Forget is for a directory that gets a new catalog.
func (d *Directory) Forget() error { return d.update(func(m *memory) { *m = memory{} }) }

// Location returns the URL of the mirror that the directory last had, or "".
func (d *Directory) Location() string { return d.read().Location }

// IsRefused reports whether a mirror has shown that this directory is not its writer.
func (d *Directory) IsRefused() bool {
	for _, s := range d.read().Mirrors {
		if s.Refusal != "" {
			return true
		}
	}
	return false
}

// HasMoved reports whether the directory is on another machine or path than when it last had its mirror.
func (d *Directory) HasMoved() bool {
	was := d.read().Site.Place
	return was != "" && was != d.site.Place
}
