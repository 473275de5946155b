package bind_test

import (
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/catalog/catalogtest"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// TestPlans checks the golden plans in testdata. They show the shapes on which package lineage relies, with only the
// columns that they use.
func TestPlans(t *testing.T) {
	log := catalogtest.New()
	for name, columns := range map[string][]string{
		"labs":   {"patient", "test"},
		"copied": {"test", schema.CarriedSubject, schema.CarriedSource},
	} {
		table := schema.Table{Name: name, Codec: schema.CodecNone}
		for _, column := range columns {
			table.Columns = append(table.Columns, schema.Column{Name: column, Type: schema.TypeVarchar})
		}
		table.Columns = append(table.Columns, schema.Column{Name: "value", Type: schema.TypeInt64})
		if _, err := log.Propose(t.Context(), &catalog.PutTable{Table: table}); err != nil {
			t.Fatal(err)
		}
	}

	datadriven.RunTest(t, "testdata/plans.txt", func(t *testing.T, d *datadriven.TestData) string {
		statement, err := sqlparse.Parse(d.Input)
		if err != nil {
			t.Fatal(err)
		}
		b := &bind.Binder{Text: d.Input, Tables: log.Snapshot(), Env: &expr.Env{}}
		plan, err := b.Bind(statement.(sqlparse.Query))
		if err != nil {
			return err.Error() + "\n"
		}
		return logical.Format(logical.PruneColumns(plan))
	})
}
