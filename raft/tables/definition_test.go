package tables_test

import (
	"reflect"
	"slices"
	"testing"

	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

func columns(names ...string) (out []schema.Column) {
	for _, name := range names {
		out = append(out, schema.Column{Name: name, Type: schema.TypeVarchar})
	}
	return out
}

func newLabs(t *testing.T) schema.Table {
	t.Helper()

	table, err := tables.New("labs")
	if err != nil {
		t.Fatal(err)
	}

	def := tables.Definition{Columns: columns("a", "b"), PartitionBy: []string{"a"}, SortBy: []string{"b"}}
	if err := def.Apply(&table); err != nil {
		t.Fatal(err)
	}
	return table
}

func TestApplyExtendsACopy(t *testing.T) {
	original := newLabs(t)
	updated := original

	def := tables.Definition{Columns: columns("a", "b", "c"), SortBy: []string{"c"}}
	if err := def.Apply(&updated); err != nil {
		t.Fatal(err)
	}

	if !slices.Equal(updated.SortBy, []uint32{3}) || len(updated.PartitionBy) != 1 {
		t.Errorf("got %+v, want sort key 3 and the old partition key", updated)
	}
	if !reflect.DeepEqual(original, newLabs(t)) {
		t.Errorf("the original was modified: %+v", original)
	}
}

func TestApplyErrors(t *testing.T) {
	for code, def := range map[string]tables.Definition{
		"column-removed": {Columns: columns("a")},
		"column-changed": {Columns: columns("b", "a")},
		"unknown-column": {SortBy: []string{"z"}},
	} {
		table := newLabs(t)
		if err := errs.As(def.Apply(&table)); err == nil || err.Code != code {
			t.Errorf("got %v, want %s", err, code)
		}
	}
}
