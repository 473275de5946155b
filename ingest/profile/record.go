package profile

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// SourceRecord says how one source writes its files for a table. It never holds a guess.
type SourceRecord struct {
	receipt.Habits
	Mapping *Mapping     `json:"mapping,omitempty"` // a steward's, which comes first
	Headers []Remembered `json:"headers,omitempty"`
	Version string       `json:"version,omitempty"` // if an edit has it, the record must not have changed since
}

// Records reads and writes the records of sources. It is safe for concurrent use.
type Records struct {
	Receipts     receipt.Reader
	Propose      catalog.Proposer
	CheckOptions OptionCheck
	Logger       *slog.Logger
}

// Get returns all that is known of a source, with a Version for Edit.
func (rs Records) Get(
	ctx context.Context, snap *catalog.Snapshot, t *schema.Table, source string,
) (record SourceRecord, _ error) {
	stored, _, err := rs.Learned(ctx, snap, t, source)
	if err != nil {
		return record, err
	}
	record.Habits = stored.Habits
	if record.Mapping, err = MappingFor(snap, t, source); err != nil {
		return record, err
	}

	headers, err := rememberedOf(snap, t, source)
	if err != nil {
		return record, err
	}
	decisive := []any{record.Habits, record.Mapping}
	for _, s := range headers {
		record.Headers = append(record.Headers, s.Remembered)
		decisive = append(decisive, s.Header, s.Columns)
	}
	text, err := json.Marshal(decisive)
	record.Version = fmt.Sprintf("%.8x", sha256.Sum256(text))
	return record, err
}

// Learned returns the part of a source's record that comes from its files, and the receipt of its latest file, if any.
// If that receipt cannot be read, the error comes with what is known without it.
func (rs Records) Learned(
	ctx context.Context, snap *catalog.Snapshot, t *schema.Table, source string,
) (record receipt.StoredRecord, _ *receipt.Receipt, _ error) {
	doc, _, err := recordDocumentOf(snap, t, source)
	if err != nil {
		return record, nil, err
	}
	d, r, err := rs.latestFile(ctx, snap, t.ID, source)
	if r != nil {
		record = r.RecordFor(d, t)
		rs.adoptGuessedCharset(ctx, snap, d, &record)
	}
	switch {
	case r == nil && doc.Kept != nil:
		record.Habits, record.Edit = *doc.Kept, doc.Edit
	case doc.Edit != "" && doc.Edit != record.Edit: // a person has edited the record after the latest file
		record.Habits, record.Edit, record.EncodingBasis = doc.Habits, doc.Edit, receipt.BasisDeclared
	}
	return record, r, err
}

// latestFile finds the live delivery that a source has sent last, and returns nil if there is none. If its receipt is
// lost, the error comes with an earlier delivery.
func (rs Records) latestFile(
	ctx context.Context, snap *catalog.Snapshot, table uint32, source string,
) (_ *catalog.Delivery, _ *receipt.Receipt, failure error) {
	const maxTries = 3
	var files []*catalog.Delivery

	// The catalog lists the latest commit first, so a rewritten delivery comes before files that were sent after it.
	// But whatever follows a file in its first version, live or not, was sent before it. The search relies on several
	// such files, since one may have been held and so committed long after it was sent.
	proofs := 0
	for d := range snap.DeliveriesOf(table, source) {
		isFile := d.Amends.IsZero() && stored.IsFile(d)
		if !isFile {
			continue
		}
		if d.Removed == 0 {
			files = append(files, new(*d))
		}
		if d.Changed.IsZero() && countLoadedSince(files, d.LoadedAt) >= maxTries {
			proofs++
		}
		if proofs == maxTries {
			break
		}
	}

	slices.SortStableFunc(files, func(a, b *catalog.Delivery) int { return cmp.Compare(b.LoadedAt, a.LoadedAt) })
	for _, d := range files[:min(len(files), maxTries)] {
		r, err := rs.Receipts.Decode(ctx, d)
		if err == nil {
			return d, r, failure
		}
		failure = err
	}
	return nil, nil, failure
}

func countLoadedSince(files []*catalog.Delivery, micros int64) (n int) {
	for _, d := range files {
		if d.LoadedAt >= micros {
			n++
		}
	}
	return n
}

// putDocument stores a document, or deletes it if its body is empty.
func (rs Records) putDocument(ctx context.Context, doc catalog.Document) error {
	_, err := rs.Propose(ctx, &catalog.PutDocument{Document: doc, At: time.Now().UnixMicro()})
	return err
}
