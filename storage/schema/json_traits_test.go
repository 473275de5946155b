package schema_test

import (
	"testing"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

func TestDamagedTraitIsInvalid(t *testing.T) {
	table := schema.Table{
		Name: "labs", Codec: schema.CodecNone, Columns: []schema.Column{{ID: 1, Name: "id", Type: schema.TypeVarchar}},
	}
	for i, trait := range []*string{
		&table.Key.Columns, &table.Key.Withdrawn, &table.Retyped, &table.Revealing, &table.Subject.Hashes,
		&table.Held.Options,
	} {
		if err := table.Validate(); err != nil {
			t.Fatal(err)
		}
		*trait = "[1,"
		if err := table.Validate(); !errs.Is(err, errs.Corrupt) {
			t.Errorf("trait %d: %v", i, err)
		}
		*trait = ""
	}
}
