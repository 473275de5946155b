package protection_test

import (
	"testing"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/catalog/catalogtest"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

func newLabs() *schema.Table {
	return &schema.Table{
		Name: "Labs", Codec: schema.CodecNone, NextColumn: 2,
		Columns: []schema.Column{{ID: 1, Name: "patient", Type: schema.TypeVarchar}},
	}
}

func TestWhatComesWithAName(t *testing.T) {
	for body, want := range map[string]struct{ subject, protected, damaged bool }{
		``:            {},
		`{"table":7}`: {},
		`{"table":7,"subject":{"column":"patient"}}`:                  {subject: true},
		`{"table":7,"subject":{"column":"patient"},"protected":true}`: {subject: true, protected: true},
		`{"table":7,"subject":{"column":"other"},"protected":true}`:   {protected: true},

		`{"table":7,"protected":tr`:     {damaged: true},
		`{"table":7,"protected":"yes"}`: {damaged: true},
		`{"protected":true}`:            {damaged: true},
		`null`:                          {damaged: true},
	} {
		log := catalogtest.New()
		record := catalog.Record{Kind: catalog.VacatedKind, Name: "labs", Body: body}
		if _, err := log.Propose(t.Context(), &catalog.WriteRecords{Put: []catalog.Record{record}}); err != nil {
			t.Fatal(err)
		}

		created := newLabs()
		_, err := protection.Inherit(log.Snapshot(), access.NewStore(log).Policy(), created, created.Name)
		if errs.Is(err, errs.Corrupt) != want.damaged {
			t.Errorf("%s: %v", body, err)
		}
		if created.HasSubject() != want.subject || created.Protected != want.protected {
			t.Errorf("%s: a new table gets %+v", body, created.Traits)
		}

		restored := newLabs()
		err = protection.Recall(log.Snapshot(), restored)
		if (err != nil) != want.damaged || restored.Protected != (want.protected || want.damaged) {
			t.Errorf("%s: a restored table gets %+v: %v", body, restored.Traits, err)
		}
	}
}
