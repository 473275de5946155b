package erasure

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// The records of catalog.ErasedKind are the key, each job's entries under NUMBER/CHUNK, and those of links.go.
const (
	JobKind      = catalog.ErasureKind
	progressKind = catalog.ErasureProgressKind

	keyName         = "key"
	clearedName     = "cleared"
	entriesPerChunk = 500 // below the limit of a record, even with the longest sources
)

// Job is the stored form of an erasure.
type Job struct {
	Report
	Number int      `json:"number"` // from 1
	Labels []string `json:"labels,omitempty"`
	// UnknownSources is that of the Request.
	UnknownSources int `json:"unknown_sources,omitempty"`
	// SparedTwins is that of the Request.
	SparedTwins []string `json:"spared_twins,omitempty"`
	// OthersLocated says that Report.OthersIn is set, and OthersUnknown that the search for other numbers has failed.
	OthersLocated bool `json:"others_located,omitempty"`
	OthersUnknown bool `json:"others_unknown,omitempty"`
	// Renumbered has the IDs of the tables in which an erased result has had another patient number.
	Renumbered []uint32 `json:"renumbered,omitempty"`
	// Unpaired counts, by table, the earlier rows that may be versions of erased results or of other people's.
	Unpaired map[string]int64 `json:"unpaired,omitempty"`
	// Searched has the subjects at the time of the request, by table ID. An older backup may lack them.
	Searched map[uint32]NamedSubject `json:"searched"`

	Counted      bool             `json:"counted,omitempty"`      // Report.Tables is set
	Changed      []uint32         `json:"changed,omitempty"`      // IDs of the tables that held somebody
	Unattributed map[string]int64 `json:"unattributed,omitempty"` // by table: rows that match, but have no source
	Nameless     map[string]int64 `json:"nameless,omitempty"`     // by table: rows without an identifier
	Elsewhere    map[string]int64 `json:"elsewhere,omitempty"`    // by table and source: matches in other sources
	Stale        []string         `json:"stale,omitempty"`        // materialized views that could not be refreshed
	Unreached    []Place          `json:"unreached,omitempty"`    // as they were when the tables were cleared

	ClearedAt  time.Time `json:"cleared_at,omitzero"`
	Epoch      uint64    `json:"epoch,omitempty"`
	Index      uint64    `json:"index,omitempty"`      // from which the catalog is free of the people
	MirroredAt time.Time `json:"mirrored_at,omitzero"` // by when the mirror had reached Index
	Closed     bool      `json:"closed,omitempty"`     // the report can no longer change

	stored string // the body from which it was read
}

// NamedSubject is a subject with the name of its column, which outlasts a retype.
type NamedSubject struct {
	schema.Subject
	Name string `json:"name"`
}

func jobName(number int) string { return fmt.Sprintf("%010d", number) }

func (j *Job) record() catalog.Record { return JSONRecord(JobKind, jobName(j.Number), j) }

// Save returns the command that stores the job's changes, or nil if there are none. The command fails if another leader
// has changed the job meanwhile. After any failure, read the job again.
func (j *Job) Save() *catalog.WriteRecords {
	next := j.record()
	before := catalog.Record{Kind: next.Kind, Name: next.Name, Body: j.stored}
	if next == before {
		return nil
	}
	j.stored = next.Body
	return &catalog.WriteRecords{Put: []catalog.Record{next}, Expect: []catalog.Record{before}}
}

// JSONRecord returns a record whose body is v.
func JSONRecord(kind, name string, v any) catalog.Record {
	body, err := json.Marshal(v)
	if err != nil {
		panic("BUG: erasure: " + err.Error())
	}
	return catalog.Record{Kind: kind, Name: name, Body: string(body)}
}

func decode(name, body string, v any) error {
	if err := json.Unmarshal([]byte(body), v); err != nil {
		return errs.New(errs.Corrupt, "bad-record", "record %s of the erasures cannot be read: %w", name, err)
	}
	return nil
}

// Jobs returns the jobs after a number, oldest first.
func Jobs(snap *catalog.Snapshot, after int) (jobs []*Job, _ error) {
	for name, body := range snap.Records(JobKind).From(jobName(after + 1)) {
		j := &Job{stored: body}
		if err := decode(name, body, j); err != nil {
			return nil, err
		}
		jobs = append(jobs, j)
	}
	return jobs, nil
}

// Requested returns the number of the latest job, or 0.
func Requested(snap *catalog.Snapshot) int {
	name, _, ok := snap.Records(JobKind).Last("")
	if !ok {
		return 0
	}
	n, _ := strconv.Atoi(name)
	return n
}

// Cleared returns the number of the latest job whose people are out of every table, or 0.
func Cleared(snap *catalog.Snapshot) int {
	body, ok := snap.Records(progressKind).Get(clearedName)
	if !ok {
		return 0
	}
	n, _ := strconv.Atoi(body)
	return n
}

// ClearedRecord returns the record that sets Cleared.
func ClearedRecord(number int) catalog.Record { return JSONRecord(progressKind, clearedName, number) }

// ChangedAt returns the catalog index at which an erasure last began or cleared the tables, or 0.
func ChangedAt(snap *catalog.Snapshot) uint64 {
	return max(snap.Records(catalog.ErasedKind).Version(), snap.Records(progressKind).Version())
}

// IsRunning reports whether some table may still hold a listed person.
func IsRunning(snap *catalog.Snapshot) bool { return Cleared(snap) < Requested(snap) }

// keyOf returns the key of the list, or a new one if there is no list yet.
func keyOf(snap *catalog.Snapshot) []byte {
	if key, ok := snap.Records(catalog.ErasedKind).Get(keyName); ok {
		return []byte(key)
	}
	return []byte(rand.Text())
}

// Submit numbers a job, and returns the command that stores it and adds the request to the list. snap must be that of
// NewRequest. The command fails with the code "records-changed" if another request came first.
func (r *Request) Submit(snap *catalog.Snapshot, j *Job) *catalog.WriteRecords {
	j.Number, j.Searched = Requested(snap)+1, map[uint32]NamedSubject{}
	for _, t := range Tables(snap) {
		j.Searched[t.ID] = NamedSubject{t.Subject, t.Columns[t.ColumnByID(t.Subject.Column)].Name}
	}

	const kind = catalog.ErasedKind
	cmd := &catalog.WriteRecords{
		Put:      []catalog.Record{j.record(), {Kind: kind, Name: keyName, Body: string(r.List.key)}},
		Versions: []catalog.KindVersion{{Kind: kind, Version: snap.Records(kind).Version()}},
	}
	cmd.Put = slices.Concat(cmd.Put, r.List.Records(j.Number, 0), sparedRecords(j.Number, r.Spared))
	for _, name := range slices.Sorted(maps.Keys(r.links)) {
		cmd.Put = append(cmd.Put, catalog.Record{Kind: kind, Name: name, Body: r.links[name]})
	}
	return cmd
}

// Records returns the records that add the list's entries to a job, except for the first that are stored already.
func (l *List) Records(job, stored int) (records []catalog.Record) {
	// Neither the order nor the position may link a person's pseudonyms in different studies.
	entries := slices.SortedFunc(slices.Values(l.entries[stored:]), func(a, b Entry) int {
		return slices.Compare(a.MAC, b.MAC)
	})
	for i := range entries {
		entries[i].Position = 0
	}
	for chunk := range slices.Chunk(entries, entriesPerChunk) {
		records = append(records, JSONRecord(catalog.ErasedKind, jobName(job)+"/"+schema.NewID().String(), chunk))
	}
	return records
}

// ListOf returns the people of the jobs from first to last.
func ListOf(snap *catalog.Snapshot, first, last int) (*List, error) {
	var entries []Entry
	records := snap.Records(catalog.ErasedKind)
	for name, body := range records.From(jobName(first)) {
		if name >= jobName(last+1) {
			break
		}
		var chunk []Entry
		if err := decode(name, body, &chunk); err != nil {
			return nil, err
		}
		entries = append(entries, chunk...)
	}

	l := newList(keyOf(snap), entries)
	l.Version = records.Version()
	return l, nil
}

// Cache keeps the whole list decoded. The zero value is ready, and safe for concurrent use.
type Cache struct {
	mu   sync.Mutex
	list *List
}

// List returns everybody who was ever erased, or nil.
func (c *Cache) List(snap *catalog.Snapshot) (_ *List, err error) {
	version := snap.Records(catalog.ErasedKind).Version()
	if version == 0 {
		return nil, nil
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if c.list == nil || c.list.Version != version {
		c.list, err = ListOf(snap, 1, math.MaxInt32-1)
	}
	return c.list, err
}
