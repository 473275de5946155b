package inbox

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/storedjson"
)

// recordsPerCommand keeps a command near 300 KB.
const recordsPerCommand = 1000

// hashOf turns a text of any length into the name of a record or file.
func hashOf(text string) string {
	sum := xxh3.HashString128(text)
	return fmt.Sprintf("%016x%016x", sum.Hi, sum.Lo)
}

// storedObject is an Object in the catalog, without the text of its error. With its name it takes about 300 bytes,
// which makes 7 MB for 200 hospitals and 120 months.
type storedObject struct {
	Key      string      `json:"key"`
	RawKey   []byte      `json:"raw_key,omitempty"` // if the key is not UTF-8, which JSON would alter
	Bytes    int64       `json:"bytes"`
	Modified time.Time   `json:"modified"`
	ETag     string      `json:"etag,omitempty"`
	State    string      `json:"state"`
	Tries    int         `json:"tries,omitempty"`
	Next     time.Time   `json:"next,omitzero"`
	Code     string      `json:"code,omitempty"`
	Tried    []schema.ID `json:"tried,omitempty"`
	Delivery schema.ID   `json:"delivery,omitzero"`
	Wanted   bool        `json:"wanted,omitempty"`
}

func objectName(inboxID, key string) string { return inboxID + "/" + hashOf(key) }

func encodeObject(o Object) (string, error) {
	s := storedObject{
		Key: o.Key, Bytes: o.Bytes, Modified: o.Modified, ETag: o.ETag, State: o.State, Tries: o.Tries, Next: o.Next,
		Code: o.Code, Tried: o.Tried, Delivery: o.Delivery, Wanted: o.wanted,
	}
	if !utf8.ValidString(o.Key) {
		s.RawKey = []byte(o.Key)
	}
	text, err := json.Marshal(s)
	return string(text), err
}

// decodeObject reports false for an absent record, and for a damaged one, whose Object has only its damage.
func decodeObject(record string) (Object, bool) {
	var s storedObject
	if err := storedjson.Decode(record, &s, "the inbox's record of this file"); err != nil {
		return Object{damage: errs.As(err)}, false
	}
	if s.RawKey != nil {
		s.Key = string(s.RawKey)
	}
	return Object{
		Key: s.Key, Bytes: s.Bytes, Modified: s.Modified, ETag: s.ETag, State: s.State, Tries: s.Tries, Next: s.Next,
		Code: s.Code, Tried: s.Tried, Delivery: s.Delivery, wanted: s.Wanted,
	}, record != ""
}

// progress holds the records of one inbox's objects in the catalog. It saves only while the entry is current, and is
// safe for concurrent use.
type progress struct {
	inbox  entry
	store  *access.Store
	errors errorTexts

	mu      sync.Mutex
	decoded map[string]decodedObject // by the name of the record
}

type decodedObject struct {
	Object
	record string
}

func (b *Inboxes) progressOf(e entry) *progress {
	return &progress{inbox: e, store: b.cfg.Access, errors: b.errorTextsOf(e.ID), decoded: map[string]decodedObject{}}
}

func (p *progress) records() catalog.Records {
	return p.store.Catalog().Snapshot().Records(catalog.InboxObjectKind)
}

func (p *progress) decode(name, record string) (Object, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if d, ok := p.decoded[name]; ok && d.record == record {
		return d.Object, true
	}

	o, ok := decodeObject(record)
	if ok {
		o.Tried = slices.Clip(o.Tried) // callers append to it
		p.decoded[name] = decodedObject{o, record}
	}
	return o, ok
}

func (p *progress) get(key string) (Object, bool) {
	name := objectName(p.inbox.ID, key)
	record, _ := p.records().Get(name)
	return p.decode(name, record)
}

// all returns the objects in any order. The caller owns the slice.
func (p *progress) all() (objects []Object) {
	for name, record := range p.records().Prefix(p.inbox.ID + "/") {
		if o, ok := p.decode(name, record); ok {
			objects = append(objects, o)
		}
	}
	return objects
}

func (p *progress) save(ctx context.Context, objects ...Object) error {
	var put []catalog.Record
	for _, o := range objects {
		record, err := encodeObject(o)
		if err == nil {
			err = p.errors.save(o)
		}
		if err != nil {
			return fmt.Errorf("record an object: %w", err)
		}
		name := objectName(p.inbox.ID, o.Key)
		put = append(put, catalog.Record{Kind: catalog.InboxObjectKind, Name: name, Body: record})
	}

	for batch := range slices.Chunk(put, recordsPerCommand) {
		if err := p.store.Write(ctx, p.inbox.ifUnchanged(batch...)); err != nil {
			return err
		}
	}
	return nil
}
