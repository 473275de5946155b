package erasure

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"maps"
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/storage/subject"
)

// Entry is one form of an erased identifier: as it was given, as a number, or as a pseudonym.
type Entry struct {
	Probe uint64 `json:"f,omitempty"` // for the filters of segments, masked by the key; 0 without InPlace

	Tag    uint32 `json:"t"` // a cheap hash, so that few cells need the HMAC
	MAC    []byte `json:"m"`
	Source string `json:"s,omitempty"` // empty if sources share the identifier
	Number bool   `json:"n,omitempty"` // it matches only in numeric columns, where 007 is 7
	// Widened marks the entry without a source of somebody whose identifier other sources may give to other people.
	Widened bool `json:"w,omitempty"`
	// Confined marks the entry without a source of somebody who was named with one. It spares other sources.
	Confined bool `json:"c,omitempty"`
	// Keyed marks a form of the whole key, which means one person in whichever source it is found.
	Keyed bool `json:"k,omitempty"`
	// ResultOf is a table's ID if the entry stands for one of its results, and for no person; see results.go.
	ResultOf uint32 `json:"r,omitempty"`

	Position int `json:"p,omitempty"` // of its subject in the request, from 1; only in a dry run
}

const macBytes = 12

// List is a set of erased people. It is immutable and safe for concurrent use. A nil List is empty.
type List struct {
	Version uint64 // of the records that it was read from

	key     []byte
	seed    uint64
	probes  bool // new entries get one
	entries []Entry
	byTag   map[uint32][]*Entry
	sources map[string]bool
}

func newList(key []byte, entries []Entry) *List {
	sum := sha256.Sum256(key)
	l := &List{
		key: key, seed: binary.LittleEndian.Uint64(sum[:]), entries: entries,
		byTag: make(map[uint32][]*Entry, len(entries)), sources: map[string]bool{},
	}
	for i := range entries {
		e := &entries[i]
		l.byTag[e.Tag] = append(l.byTag[e.Tag], e)
		if e.ResultOf == 0 {
			l.sources[e.Source] = true
		}
	}
	return l
}

func (l *List) tag(text []byte) uint32 { return uint32(xxh3.HashSeed(text, l.seed)) }

func (l *List) mac(text []byte) []byte {
	mac := hmac.New(sha256.New, l.key)
	mac.Write(text)
	return mac.Sum(nil)[:macBytes]
}

// hashed returns an entry for another text.
func (l *List) hashed(e Entry, text string) Entry {
	e.Tag, e.MAC = l.tag([]byte(text)), l.mac([]byte(text))
	if l.probes || e.Probe != 0 {
		e.Probe = subject.Probe([]byte(text)) ^ l.seed
	}
	return e
}

// Find returns the entries for a whole cell, of any source. numeric says that it belongs to a numeric column.
func (l *List) Find(cell []byte, numeric bool) (found []*Entry) {
	if cell = subject.Canonical(cell); l == nil || len(cell) == 0 {
		return nil
	}
	if numeric {
		cell = subject.PlainNumber(cell)
	}
	for _, e := range l.byTag[l.tag(cell)] {
		if (numeric || !e.Number) && hmac.Equal(e.MAC, l.mac(cell)) {
			found = append(found, e)
		}
	}
	return found
}

// HasSource reports whether an entry has exactly this source, which may be empty.
func (l *List) HasSource(source string) bool { return l != nil && l.sources[source] }

// Sources returns the sources of the entries, in no order.
func (l *List) Sources() []string {
	if l == nil {
		return nil
	}
	return slices.Collect(maps.Keys(l.sources))
}

// AsOptOuts returns the people as a set of the hexadecimal digits that begin their subject.Pseudonym under a secret.
// everywhere says which sources' entries stand for the people of all sources.
func (l *List) AsOptOuts(everywhere func(source string) bool) (set subject.Set, secret string, digits int) {
	var b subject.SetBuilder
	for _, e := range l.entries {
		switch {
		case e.ResultOf != 0:
		case everywhere(e.Source):
			b.Add("", hex.EncodeToString(e.MAC))
		case e.Source != "" || !e.Confined && !e.Widened:
			b.Add(e.Source, hex.EncodeToString(e.MAC))
		}
	}
	return b.Set(), string(l.key), 2 * macBytes
}

// Len returns the number of entries.
func (l *List) Len() int {
	if l == nil {
		return 0
	}
	return len(l.entries)
}

// Checksum tells lists apart, whatever the order of their entries.
func (l *List) Checksum() (sum uint64) {
	for _, e := range l.entries {
		sum += uint64(e.Tag)
	}
	return sum
}

// wireList is a List on its way to another node.
type wireList struct {
	Key     []byte  `json:"key"`
	Entries []Entry `json:"entries"`
}

// MarshalJSON implements json.Marshaler.
func (l *List) MarshalJSON() ([]byte, error) { return json.Marshal(wireList{l.key, l.entries}) }

// UnmarshalJSON implements json.Unmarshaler.
func (l *List) UnmarshalJSON(text []byte) error {
	var w wireList
	err := json.Unmarshal(text, &w)
	*l = *newList(w.Key, w.Entries)
	return err
}
