package profile

import (
	"context"
	"encoding/json"
	"maps"
	"net/url"
	"slices"
	"time"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/fhir"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/storedjson"
)

// recordDocument is what the catalog holds of a source's habits.
type recordDocument struct {
	receipt.Habits        // as a person last edited them
	Edit           string `json:"edit,omitempty"`
	// Kept is the habits as later files have changed them. It applies when the source has no live file.
	Kept *receipt.Habits `json:"kept,omitempty"`

	fhir.Record
}

// recordDocumentOf returns a source's document, which is empty for most sources, and its stored body, even if that is
// damaged.
func recordDocumentOf(
	snap *catalog.Snapshot, t *schema.Table, source string,
) (doc recordDocument, body string, _ error) {
	found, _ := snap.Document(catalog.SourceRecordKind, t.ID, source)
	if err := storedjson.Decode(found.Body, &doc, "the record of source %q", source); err != nil {
		return recordDocument{}, found.Body, errs.As(err).WithHint("replace it with PUT /v1/tables/%s/sources/%s",
			url.PathEscape(t.Name), url.PathEscape(source))
	}
	return doc, found.Body, nil
}

// saveRecordDocument replaces the document whose body was old.
func (rs Records) saveRecordDocument(
	ctx context.Context, t *schema.Table, source, old string, doc recordDocument,
) error {
	body, err := json.Marshal(doc)
	if err != nil {
		return err
	}
	_, err = rs.Propose(ctx, &catalog.PutDocument{
		Document: catalog.Document{Kind: catalog.SourceRecordKind, Table: t.ID, Name: source, Body: string(body)},
		Expect:   &old, At: time.Now().UnixMicro(),
	})
	return err
}

// lasting returns the habits without which a file could be read otherwise, so that a source of plain files needs no
// document. It leaves out the sheet, whose name may be a person's, since no erasure searches the catalog.
func lasting(h receipt.Habits) receipt.Habits {
	h = receipt.Habits{Options: maps.Clone(h.Options), Notation: maps.Clone(h.Notation)}
	maps.DeleteFunc(h.Options, func(name, _ string) bool {
		return name == "sheet" || !slices.Contains(recalledOptions, name) && name != MissingKey
	})
	maps.DeleteFunc(h.Notation, func(_ string, n receipt.Notation) bool {
		return n == receipt.Notation{Decimal: ".", Basis: n.Basis} && n.Basis != receipt.BasisDeclared
	})
	return h
}

// KeepHabits copies the habits of a committed load to the catalog, so that they outlast the source's files. It writes
// only if they have changed. A failure is only logged, since the source's next file tries again.
func (rs Records) KeepHabits(ctx context.Context, t *schema.Table, source string, r receipt.StoredRecord) {
	snap := rs.Receipts.Snapshot()
	doc, body, err := recordDocumentOf(snap, t, source)
	if err != nil {
		rs.Logger.Warn("cannot copy the source's record", "table", t.Name, "source", source, "error", err)
		return
	}

	old, next := lasting(doc.Habits), lasting(r.Habits)
	if doc.Kept != nil {
		old = *doc.Kept
	}
	isSame := maps.Equal(old.Options, next.Options) && maps.Equal(old.Notation, next.Notation)
	if isSame || doc.Edit != r.Edit {
		return
	}
	doc.Kept = &next
	if err := rs.saveRecordDocument(ctx, t, source, body, doc); err != nil {
		rs.Logger.Info("cannot copy the source's record", "table", t.Name, "source", source, "error", err)
	}
}

// KeepFHIR edits what is recorded of a source's FHIR server and identifier system. That outlasts its files, as its
// wishes do. The source may be empty.
func (rs Records) KeepFHIR(
	ctx context.Context, t *schema.Table, source string, edit func(*fhir.Record) (changed bool, _ error),
) (err error) {
	const maxAttempts = 3
	for range maxAttempts {
		doc, body, damage := recordDocumentOf(rs.Receipts.Snapshot(), t, source)
		if damage != nil {
			return damage
		}
		if changed, err := edit(&doc.Record); !changed || err != nil {
			return err
		}
		if err = rs.saveRecordDocument(ctx, t, source, body, doc); !errs.Is(err, errs.Conflict) {
			break
		}
	}
	return err
}

// ForgetReverted takes out of the catalog's copy of the habits what a reverted delivery has added.
func (rs Records) ForgetReverted(ctx context.Context, reverted *catalog.Delivery) {
	snap := rs.Receipts.Snapshot()
	t, exists := snap.TableByID(reverted.Table)
	if !exists || reverted.Source == "" {
		return
	}
	record, latest, err := rs.Learned(ctx, snap, t, reverted.Source)
	doc, _, damage := recordDocumentOf(snap, t, reverted.Source)
	if latest == nil {
		record.Habits = doc.Habits
	}
	if err == nil && damage == nil {
		rs.KeepHabits(ctx, t, reverted.Source, record)
	}
}
