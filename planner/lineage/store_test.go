package lineage_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/lineage"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/catalog/catalogtest"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

func withColumns(name string, columns ...string) schema.Table {
	t := schema.Table{Name: name, Codec: schema.CodecNone}
	for i, column := range columns {
		t.Columns = append(t.Columns, schema.Column{ID: uint32(i + 1), Name: column, Type: schema.TypeVarchar})
		if column == "value" {
			t.Columns[i].Type = schema.TypeDouble
		}
	}
	return t
}

// openTables has the results, a stored table of totals, an untraced copy, and a table that is about nobody.
func openTables(t *testing.T) *catalog.Snapshot {
	labs := withColumns("labs", "patient", "test", "value")
	labs.Subject = schema.Subject{Column: 1, PerSource: true}
	totals := withColumns("totals", "test", "value", schema.CarriedSubject, schema.CarriedSource)
	totals.Subject = schema.Subject{Column: 3, PerSource: true, SourceColumn: 4, Hashes: `["_carried"]`}
	totals.FromProtected, totals.HasTotals = true, true
	lost := withColumns("lost", "value")
	lost.FromProtected, lost.Untraced = true, true

	log := catalogtest.New()
	for _, table := range []schema.Table{labs, totals, lost, withColumns("tests", "test")} {
		if _, err := log.Propose(t.Context(), &catalog.PutTable{Table: table}); err != nil {
			t.Fatal(err)
		}
	}
	return log.Snapshot()
}

// storage says what the table can carry, and what a query of the rows finds.
type storage struct {
	pairs int
	finds bool
}

// store describes the table that holds a query: its subject, how many patients it carries, and its gaps.
func store(t *testing.T, snap *catalog.Snapshot, sql string, s storage) string {
	statement, err := sqlparse.Parse(sql)
	if err != nil {
		t.Fatal(err)
	}
	rows, err := (&bind.Binder{Text: sql, Tables: snap, Env: &expr.Env{}}).Bind(statement.(sqlparse.Query))
	if err != nil {
		t.Fatalf("%s: %v", sql, err)
	}
	into := withColumns("copy", strings.Fields("a b c d")[:len(rows.Fields())]...)
	for i, f := range rows.Fields() {
		into.Columns[i].Type = f.Type
	}

	cargo := lineage.Cargo{
		Wanted: func(*schema.Table) bool { return true }, OptOuts: true, Secret: "secret",
		Finds: func(logical.Node) (bool, error) { return s.finds, nil },
		Place: func(name string) int {
			for number := 1; number <= s.pairs && into.Column(name) < 0; number++ {
				if identifier, source := schema.CarriedNames(number); name == identifier || name == source {
					id := uint32(len(into.Columns) + 1)
					into.Columns = append(into.Columns, schema.Column{ID: id, Name: name, Type: schema.TypeVarchar})
				}
			}
			return into.Column(name)
		},
	}
	tracer := &lineage.Tracer{
		Label: func(string) (string, bool) { return "", false }, Opaque: func(*logical.Values) bool { return false },
		Current: func(t *schema.Table) *schema.Table { return t }, LeavesCarried: true,
	}
	rows, gaps := tracer.Store(&into, rows, cargo)
	rows, more, err := tracer.StoreGroups(&into, rows, cargo, gaps)
	if err != nil || len(rows.Fields()) != len(into.Columns) {
		t.Fatalf("%s: the plan has %d columns, and the table %d: %v", sql, len(rows.Fields()), len(into.Columns), err)
	}

	words := []string{"nobody"}
	if into.HasSubject() {
		words[0] = into.Columns[into.ColumnByID(into.Subject.Column)].Name
	}
	words = append(words, slices.Repeat([]string{"+further"}, len(into.FurtherPatients()))...)
	switch {
	case more.Totals:
		words = append(words, "lacks-room")
	case gaps.Untraced != "" || more.Untraced != "":
		words = append(words, "untraced")
	}
	return strings.Join(words, " ")
}

func TestEveryRowOfOnePatientCarriesThatPatient(t *testing.T) {
	const carried, means = schema.CarriedSubject, "(SELECT test, AVG(value) AS value FROM labs GROUP BY test)"
	roomy, narrow := storage{pairs: 9, finds: true}, storage{pairs: 1, finds: true}
	snap := openTables(t)
	for _, c := range []struct {
		sql string
		storage
		want string
	}{
		{"SELECT test FROM tests", roomy, "nobody"},
		{"SELECT patient, value FROM labs", roomy, "a"},
		{"SELECT value FROM labs", roomy, carried},
		{"SELECT DISTINCT test, value FROM labs", roomy, carried},
		{"SELECT COUNT(*) FROM labs", roomy, carried},
		{"SELECT value FROM labs UNION SELECT value FROM totals", roomy, carried},
		{
			"SELECT a.value, b.value AS other FROM (SELECT l.value, r.test FROM labs l FULL JOIN labs r ON r.value = l.value) a " +
				"LEFT JOIN (SELECT MAX(value) AS value FROM labs UNION ALL SELECT value FROM labs) b ON b.value = a.value",
			roomy, carried + " +further +further",
		},
		{"SELECT value FROM labs EXCEPT SELECT 1", roomy, carried},
		{"SELECT t.test, COUNT(l.value) FROM tests t LEFT JOIN labs l USING (test) GROUP BY 1", roomy, carried},
		{"SELECT test, SUM(value) FROM totals GROUP BY ROLLUP(test)", roomy, carried},
		{"SELECT patient, test, SUM(value) FROM labs GROUP BY CUBE(patient, test)", roomy, "a +further"},

		// A row with several parts has a patient for each.
		{"SELECT a.value, b.value FROM totals a, totals b", roomy, carried + " +further"},
		{"SELECT l.patient, l.value - m.value FROM labs l JOIN " + means + " m USING (test)", roomy, "a +further"},
		{"SELECT value, LAG(value) OVER (ORDER BY test) FROM totals", roomy, carried + " +further"},
		{"SELECT a.value, b.value FROM totals a, totals b", narrow, carried + " lacks-room"},
		{"SELECT a.value, b.value FROM totals a, totals b", storage{pairs: 1}, carried},
		{"SELECT DISTINCT value FROM labs", storage{finds: true}, "nobody lacks-room"},

		// So does a total whose cells have different rows behind them.
		{"SELECT test, COUNT(*), AVG(value), MEDIAN(value) FROM labs GROUP BY test", roomy, carried},
		{"SELECT test, MAX(value) FROM labs GROUP BY ROLLUP(test)", roomy, carried},
		{"SELECT test, MIN(value), MAX(value) FROM labs GROUP BY test", roomy, carried + " +further"},
		{"SELECT AVG(value), AVG(value) FILTER (WHERE test = 'ZN') FROM labs", roomy, carried + " +further"},
		{"SELECT MODE(value), ARG_MAX(test, value) FROM labs", roomy, carried + " +further"},
		{"SELECT patient, MIN(value), MAX(value) FROM labs GROUP BY patient", roomy, "a"},
		{"SELECT patient, MAX(value) OVER (PARTITION BY test) FROM labs", roomy, "a +further"},
		{"SELECT MIN(value), MAX(value) FROM labs", narrow, carried + " lacks-room"},

		// Nothing can name all patients of these.
		{"SELECT a.value, b.value FROM labs a, labs b", roomy, carried + " untraced"},
		{"SELECT GROUP_CONCAT(value) FROM labs", roomy, carried + " untraced"},
		{"SELECT GROUP_CONCAT(value) FROM labs", storage{pairs: 9}, carried},
		{"SELECT HISTOGRAM(value) FROM labs", roomy, carried + " untraced"},
		{"SELECT DISTINCT value FROM lost", roomy, "nobody untraced"},
		{"SELECT AVG(value) FROM lost", roomy, "nobody"},
	} {
		if got := store(t, snap, c.sql, c.storage); got != c.want {
			t.Errorf("%s with %+v: got %q, want %q", c.sql, c.storage, got, c.want)
		}
	}
}
