package ingest

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// SourceRecord says how one source writes its files for a table. It never holds a guess. DESIGN.md says where its
// parts are stored, and why.
type SourceRecord struct {
	receipt.Habits
	Mapping *Mapping     `json:"mapping,omitempty"` // a steward's, which comes first
	Headers []Remembered `json:"headers,omitempty"`
	Version string       `json:"version,omitempty"` // if an edit has it, the record must not have changed since
}

// latestFile finds the live delivery that a source has sent last, and returns nil if there is none. If its receipt is
// lost, the error comes with one of the deliveries before it.
func (l *Loader) latestFile(
	ctx context.Context, snap *catalog.Snapshot, table uint32, source string,
) (_ *catalog.Delivery, _ *Receipt, failure error) {
	const maxTries = 3
	var files []*catalog.Delivery
	inTurn, ofStatement := 0, stored.StatementOptions()
	for d := range snap.Deliveries(table) {
		isFile := d.Amends.IsZero() && d.Options != ofStatement && d.RecordsIn > 0 && !d.KeepsDeletions()
		if d.Source != source || d.Removed != 0 || !isFile {
			continue
		}
		if files = append(files, new(*d)); d.Changed.IsZero() { // a rewritten one is listed too early
			inTurn++
		}
		if inTurn == maxTries {
			break
		}
	}

	slices.SortStableFunc(files, func(a, b *catalog.Delivery) int { return cmp.Compare(b.LoadedAt, a.LoadedAt) })
	for _, d := range files[:min(len(files), maxTries)] {
		r, err := l.receipts().Decode(ctx, d)
		if err == nil {
			return d, r, failure
		}
		failure = err
	}
	return nil, nil, failure
}

// recordOf returns a source's record, and the receipt of its latest file. If that cannot be read, the error comes with
// what is known without it.
func (l *Loader) recordOf(
	ctx context.Context, snap *catalog.Snapshot, t *schema.Table, source string,
) (record receipt.StoredRecord, _ *Receipt, _ error) {
	d, r, err := l.latestFile(ctx, snap, t.ID, source)
	if r != nil {
		record = r.RecordFor(d, t)
	}
	switch doc, _ := recordDocumentOf(snap, t, source); {
	case r == nil && doc.Kept != nil:
		record.Habits, record.Edit = *doc.Kept, doc.Edit
	case doc.Edit != "" && doc.Edit != record.Edit:
		record.Habits, record.Edit = doc.Habits, doc.Edit
	}
	return record, r, err
}

// SourceRecord returns what is known of a source. The caller checks who may see it.
func (l *Loader) SourceRecord(ctx context.Context, t *schema.Table, source string) (SourceRecord, error) {
	return l.sourceRecordIn(ctx, l.cfg.Catalog.Snapshot(), t, source)
}

func (l *Loader) sourceRecordIn(
	ctx context.Context, snap *catalog.Snapshot, t *schema.Table, source string,
) (record SourceRecord, _ error) {
	stored, _, err := l.recordOf(ctx, snap, t, source)
	if err != nil {
		return record, err
	}
	record.Habits = stored.Habits
	if record.Mapping, err = mappingFor(snap, t, source); err != nil {
		return record, err
	}

	decisive := []any{record.Habits, record.Mapping}
	for _, s := range rememberedOf(snap, t, source) {
		record.Headers, decisive = append(record.Headers, s.Remembered), append(decisive, s.Header, s.Columns)
	}
	text, err := json.Marshal(decisive)
	record.Version = fmt.Sprintf("%.8x", sha256.Sum256(text))
	return record, err
}
