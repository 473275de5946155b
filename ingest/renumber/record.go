package renumber

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/storedjson"
	"github.com/assaydb/assay/storage/subject"
)

// An UPDATE records between which numbers it has moved rows, and usually there are none. A record only says where to
// look: it has short keyed hashes, and the rows still tell who has become whom. So a record that is lost or stale costs
// time and nothing else, since work_out.go makes another.
//
// The records are named INDEX/CHANGE, or INDEX/CHANGE/DELIVERY if they were worked out, so the oldest come first.

// HashLabel is the label of the secret under which the numbers are hashed; see access.Policy.HashKey.
const HashLabel = "_renumbered"

const (
	pairBytes = 8
	maxPairs  = 90_000 // in base64, they fit into catalog.MaxDocumentBytes

	maxExpiredPerSave = 100
	saveTimeout       = 2 * time.Second
)

// Catalog stores the records.
type Catalog interface {
	Snapshot() *catalog.Snapshot
	Propose(ctx context.Context, c catalog.Command) (catalog.Result, error)
}

// numberHash stands for a number in every source and with any leading zeros.
type numberHash uint32

// unpaired is the partner of each number whose real partners are not known.
const unpaired numberHash = 0

// hasher computes keyed hashes quickly enough for every row of a table. It is not safe for concurrent use.
type hasher struct {
	cipher cipher.Block
	block  [aes.BlockSize]byte
}

func newHasher(secret string) *hasher {
	key := sha256.Sum256([]byte(secret))
	block, _ := aes.NewCipher(key[:]) // cannot fail for 32 bytes
	return &hasher{cipher: block}
}

func (h *hasher) hash(identifier string) numberHash {
	h.block = xxh3.Hash128(subject.PlainNumber([]byte(identifier))).Bytes()
	h.cipher.Encrypt(h.block[:], h.block[:])
	return max(1, numberHash(binary.LittleEndian.Uint32(h.block[:])))
}

// record is the stored form of what a statement has done to the numbers.
type record struct {
	Subject [2]uint32  `json:"subject"`         // the IDs of the columns of numbers and of sources
	Secret  numberHash `json:"key,omitempty"`   // the hash of the empty number, which tells secrets apart
	Pairs   []byte     `json:"pairs,omitempty"` // two hashes each, the old number first
	Any     bool       `json:"any,omitempty"`   // any number may have changed

	workedOut bool // it describes only one delivery of the statement
}

func subjectOf(t *schema.Table) [2]uint32 { return [2]uint32{t.Subject.Column, t.Subject.SourceColumn} }

func (r *record) isEmpty() bool { return !r.Any && len(r.Pairs) == 0 }

func (r *record) pairs() iter.Seq2[numberHash, numberHash] {
	return func(yield func(from, to numberHash) bool) {
		for rest := r.Pairs; len(rest) >= pairBytes; rest = rest[pairBytes:] {
			pair := binary.BigEndian.Uint64(rest)
			if !yield(numberHash(pair>>32), numberHash(pair)) {
				return
			}
		}
	}
}

// linkedTo returns the numbers that a chain of pairs links to any of the given ones.
func (r *record) linkedTo(numbers map[numberHash]bool) map[numberHash]bool {
	partners := map[numberHash][]numberHash{}
	var queue []numberHash
	for from, to := range r.pairs() {
		partners[from] = append(partners[from], to)
		partners[to] = append(partners[to], from)
		if numbers[from] || numbers[to] {
			queue = append(queue, from)
		}
	}

	linked := map[numberHash]bool{}
	for i := 0; i < len(queue); i++ {
		if number := queue[i]; !linked[number] {
			linked[number] = true
			queue = append(queue, partners[number]...)
		}
	}
	return linked
}

// Recorder collects the moves of one UPDATE. It is not safe for concurrent use.
type Recorder struct {
	table  *schema.Table
	hasher *hasher // nil without a secret
	pairs  map[uint64]bool
	any    bool
}

// NewRecorder returns a Recorder. If the secret is empty, it records only whether any number has changed.
func NewRecorder(t *schema.Table, secret string) *Recorder {
	r := &Recorder{table: t, pairs: map[uint64]bool{}}
	if secret != "" {
		r.hasher = newHasher(secret)
	}
	return r
}

// Add takes the patient of a row before and after the statement.
func (r *Recorder) Add(m Move) {
	switch {
	case m.From == m.To:
	case r.hasher == nil:
		r.AddUnknown()
	default:
		r.addPair(r.hasher.hash(m.From.Identifier), r.hasher.hash(m.To.Identifier))
	}
}

// AddUnknown says that the statement may change any number.
func (r *Recorder) AddUnknown() { r.any = true }

func (r *Recorder) addPair(from, to numberHash) {
	if !r.any {
		r.pairs[uint64(from)<<32|uint64(to)] = true
		r.any = len(r.pairs) > maxPairs
	}
}

func (r *Recorder) record() *record {
	rec := &record{Subject: subjectOf(r.table), Any: r.any}
	if r.any || len(r.pairs) == 0 {
		return rec
	}
	rec.Secret = r.hasher.hash("")
	for _, pair := range slices.Sorted(maps.Keys(r.pairs)) {
		rec.Pairs = binary.BigEndian.AppendUint64(rec.Pairs, pair)
	}
	return rec
}

// Save stores the record of a statement that has been committed.
func (r *Recorder) Save(ctx context.Context, cat Catalog, change *catalog.Change) error {
	return r.record().save(ctx, cat, recordName(change))
}

func indexName(index uint64) string { return fmt.Sprintf("%020d", index) }

func recordName(c *catalog.Change) string { return indexName(c.Index) + "/" + c.ID.String() }

func workedOutName(c *catalog.Change, d *catalog.Delivery) string {
	return recordName(c) + "/" + d.ID.String()
}

// save also deletes the records of the statements that have left the history.
func (r *record) save(ctx context.Context, cat Catalog, name string) error {
	body, err := json.Marshal(r)
	if err != nil {
		return err
	}

	snap := cat.Snapshot()
	cmd := &catalog.WriteRecords{}
	for old := range snap.Records(catalog.RenumberedKind).Prefix("") {
		if old >= indexName(snap.Horizon()+1) || len(cmd.Put) == maxExpiredPerSave {
			break
		}
		cmd.Put = append(cmd.Put, catalog.Record{Kind: catalog.RenumberedKind, Name: old})
	}
	cmd.Put = append(cmd.Put, catalog.Record{Kind: catalog.RenumberedKind, Name: name, Body: string(body)})

	ctx, cancel := context.WithTimeout(ctx, saveTimeout)
	defer cancel()
	_, err = cat.Propose(ctx, cmd)
	return err
}

// recordOf returns the record of the UPDATE that has made a delivery. It is nil if there is none for today's subject
// and secret.
func (f *Finder) recordOf(d *catalog.Delivery) *record {
	change, _ := f.Snap.Change(d.Changed)
	records := f.Catalog.Snapshot().Records(catalog.RenumberedKind) // it has what this search has worked out
	for i, name := range []string{recordName(&change), workedOutName(&change, d)} {
		rec := record{workedOut: i > 0}
		body, _ := records.Get(name)
		err := storedjson.Decode(body, &rec, "the record of an UPDATE")
		if err != nil || rec.Subject != subjectOf(f.Table) { // the rows say the same, and are compared instead
			continue
		}
		if len(rec.Pairs) == 0 || rec.Secret == f.hash("") {
			return &rec
		}
	}
	return nil
}

func (f *Finder) hash(identifier string) numberHash {
	if f.hasher == nil {
		f.hasher = newHasher(f.Secret)
	}
	return f.hasher.hash(identifier)
}

// wantedHashes returns the hashes of Finder.Identifiers.
func (f *Finder) wantedHashes() map[numberHash]bool {
	if f.hashes == nil {
		f.hashes = map[numberHash]bool{}
		for _, identifier := range f.Identifiers {
			f.hashes[f.hash(identifier)] = true
		}
	}
	return f.hashes
}

// mayConcern returns false if a record shows that no row has moved from or to a wanted patient. The record may be nil.
func (f *Finder) mayConcern(rec *record) bool {
	switch {
	case rec == nil || rec.Any:
		return true
	case rec.isEmpty():
		return false
	case f.Identifiers == nil:
		return true
	}

	wanted := f.wantedHashes()
	for from, to := range rec.pairs() {
		if wanted[from] || wanted[to] {
			return true
		}
	}
	return false
}
