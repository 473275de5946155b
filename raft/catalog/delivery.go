package catalog

import "github.com/assaydb/assay/storage/schema"

// Delivery is the catalog's record of one upload from one source for one period: counts and digests. Details such as
// column hashes, warnings and rejects are stored in Files.
type Delivery struct {
	ID      schema.ID
	Table   uint32
	Source  string // if Source and Period are both empty, the content digest identifies the slot
	Period  string
	Named   bool          // a source or period was given, so the delivery can be replaced
	SHA256  schema.Digest // of the decoded bytes
	Options schema.Digest // of the parse options that affect the result
	Append  bool          // mode=append

	// Compaction marks the record of a compaction. It has no slot, and only code that manages files treats it as a
	// delivery. Replaced lists its inputs until they are purged.
	Compaction bool

	BytesIn                                      int64 // decoded
	RecordsIn, Accepted, Rejected, Blank, Header int64

	Ledger      Ledger        // zero before format version 2
	Amends      schema.ID     // the delivery whose rejects this one corrects, if any
	Changed     schema.ID     // the change that produced this rewrite; zero for a load
	WideLines   int64         // of a wide file, whose records are its results; else 0
	Deleted     int64         // rows deleted by statements: RecordsIn = Accepted + Deleted + Rejected + Excluded
	Excluded    int64         // records of erased people, which never became live
	Screened    uint64        // the version of the records of ErasedKind that the rows were checked against
	ColumnBytes []ColumnBytes // stored bytes per column, for estimates

	Files    []File      // statistics, rejects, receipt
	Replaced []schema.ID // the deliveries that this one superseded
	Segments int32       // in its own directory, including compacted ones until they are purged
	Rows     int64       // that count: Accepted, less those on shelves
	Bytes    int64       // of Segments

	LoadedAt   int64 // loader's clock, Unix microseconds
	Added      uint64
	Removed    uint64    // 0 while live
	Superseded schema.ID // its successor; zero if live or reverted
	Purged     bool      // past retention: only this record remains, and the segments that it lends

	Upkeep
}

// Upkeep is what keys and changes of single segments have done to an entry. Anything but zero needs LevelKinds.
type Upkeep struct {
	Lends     bool   // later versions have rows in its segments; see sharing.go
	Borrows   bool   // it has rows in the segments of an earlier version
	Unsettled bool   // segments were replaced, and its side files still describe the old ones
	Patched   uint64 // the index of the last ReplaceFiles that concerned it
	ErasedAt  uint64 // the last index at which an erasure took rows from it

	Shelves bool   // some of its own segments are on shelves
	Moved   bool   // it is a version of SupersedeKind
	Export  string // the period of the rolling export of which it is one month

	Reinstates bool // its rows count even if they repeat what a statement has deleted or updated
}

// HasFiles reports whether the entry's directory is still needed.
func (d *Delivery) HasFiles() bool { return !d.Purged || d.Lends }

// File returns the current revision of a side file.
func (d *Delivery) File(name string) (File, bool) {
	for _, f := range d.Files {
		if plain, _ := schema.Unrevised(f.Name); plain == name {
			return f, true
		}
	}
	return File{}, false
}

// Ledger accounts for every byte of a delivery's text, measured after decoding to UTF-8: Text = Accepted + Rejected +
// Skipped. Line terminators count towards their record. Skipped covers byte order marks, headers, blank lines, the
// preamble and the trailer.
type Ledger struct {
	Text, Accepted, Rejected, Skipped int64 // bytes
	Preamble, Trailer                 int64 // lines
}

// IsZero reports whether the ledger is empty.
func (l Ledger) IsZero() bool { return l == Ledger{} }

// Slot is the unit of replacement: a source and period if Named, otherwise the delivery's own content.
type Slot struct {
	Source, Period string
	Named          bool
}

// Lines returns the number of records as the sender wrote them.
func (d *Delivery) Lines() int64 {
	if d.WideLines > 0 {
		return d.WideLines
	}
	return d.RecordsIn
}

// Slot returns the delivery's slot.
func (d *Delivery) Slot() Slot { return Slot{Source: d.Source, Period: d.Period, Named: d.Named} }

// probe returns a delivery with just the fields needed to search the slot index.
func (s Slot) probe(sha, options schema.Digest) *Delivery {
	return &Delivery{Source: s.Source, Period: s.Period, Named: s.Named, SHA256: sha, Options: options}
}

// ColumnBytes is the compressed size of one column over a delivery.
type ColumnBytes struct {
	Column uint32
	Bytes  int64
}

// File is a side file in a delivery's directory.
type File struct {
	Name   string
	Bytes  int64
	SHA256 schema.Digest
}

// ReceiptFile is the name of the File with a delivery's receipt.
const ReceiptFile = "receipt.json"

// LiveAt reports whether the delivery is live at a catalog index.
func (d *Delivery) LiveAt(index uint64) bool {
	return d.Added <= index && (d.Removed == 0 || d.Removed > index)
}
