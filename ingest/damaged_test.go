package ingest_test

import (
	"testing"

	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/errs"
)

// A load that went on without a damaged document could misread its file, or escape an approval.
func TestDamagedDocumentRefusesLoads(t *testing.T) {
	for _, doc := range []catalog.Document{
		{Kind: catalog.SourceRecordKind, Name: "north"},
		{Kind: catalog.RememberedKind, Name: "north"},
		{Kind: catalog.MappingKind, Name: "north"},
		{Kind: catalog.ChecksKind},
	} {
		r := newRig(t, 0)
		table := r.create("t", []string{"a BIGINT"}, nil, nil)
		doc.Table, doc.Body = table.ID, `{"options":`
		must(r.log.Propose(t.Context(), &catalog.PutDocument{Document: doc}))
		if _, err := r.load("t", "a\n1\n", slot("north", "2025-01")); !errs.Is(err, errs.Corrupt) {
			t.Errorf("%s: %v", doc.Kind, err)
		}

		var err error
		if doc.Kind == catalog.SourceRecordKind {
			err = r.loader.EditSourceRecord(t.Context(), profile.RecordEdit{Table: table, Source: "north"})
		} else {
			err = tables.DeleteDocument(t.Context(), r.log, doc.Kind, table.ID, doc.Name)
		}
		if err != nil || r.mustLoad("t", "a\n1\n", slot("north", "2025-01")).Duplicate {
			t.Errorf("%s: the file should load for the first time once the document is replaced: %v", doc.Kind, err)
		}
	}
}
