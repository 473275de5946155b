package profile

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Tests names the headings of a wide file under which each cell is one result.
type Tests map[string]Test

// Test describes the results under one heading.
type Test struct {
	Code    string            `json:"code,omitempty"` // default: the heading
	Unit    string            `json:"unit,omitempty"`
	Columns map[string]string `json:"columns,omitempty"` // its further headings, such as a flag's, and their columns
}

func (all Tests) validate() error {
	bad := func(format string, args ...any) error { return errs.New(errs.Invalid, "bad-mapping", format, args...) }
	if len(all) > dialect.MaxTests {
		return bad("a mapping may name %d tests", dialect.MaxTests)
	}
	seen := map[string]bool{"": true}
	for heading, t := range all {
		key := dialect.HeadingKey(heading)
		if seen[key] || !source.IsPrintable(key+t.Code+t.Unit) {
			return bad("the test %q is empty, is named twice or has a control character", heading)
		}
		seen[key] = true

		columns := ColumnMap{}
		for from, to := range t.Columns {
			columns[from] = &to
		}
		if err := columns.Validate(); err != nil {
			return err
		}
	}
	return nil
}

// ResultColumns returns the columns that the table declares for its results, or else the usual names.
func ResultColumns(snap *catalog.Snapshot, t *schema.Table) measure.Columns {
	c, _ := measure.Of(snap, t)
	return measure.Columns{Test: cmp.Or(c.Test, "test"), Value: cmp.Or(c.Value, "value"), Unit: cmp.Or(c.Unit, "unit")}
}

// CheckAgainst refuses tests for which a table has no columns.
func (all Tests) CheckAgainst(snap *catalog.Snapshot, table *schema.Table) error {
	_, err := all.Resolve(snap, table)
	return err
}

// Resolve returns the tests as package dialect unpivots them, in the order of their headings.
func (all Tests) Resolve(snap *catalog.Snapshot, table *schema.Table) (tests []dialect.Test, _ error) {
	result := ResultColumns(snap, table)
	for _, heading := range slices.Sorted(maps.Keys(all)) {
		given := all[heading]
		t := dialect.Test{
			Heading: heading, Value: result.Value, Beside: map[string]string{},
			Fixed: map[string]string{result.Test: cmp.Or(given.Code, strings.TrimSpace(heading))},
		}
		if given.Unit != "" {
			t.Fixed[result.Unit] = given.Unit
		}
		for from, column := range given.Columns {
			t.Beside[column] = from
			if _, _, isRange := table.RangeColumns(column); isRange {
				return nil, errs.New(errs.Meaning, "bad-mapping", "the range %q of test %q cannot fill two columns",
					from, heading).WithHint("map it to a text column, or give each limit a heading of its own")
			}
			if strings.EqualFold(column, result.Value) {
				return nil, errs.New(errs.Meaning, "bad-mapping", "%q must be a test of its own to give values", from)
			}
		}

		needed := slices.Concat([]string{t.Value},
			slices.Sorted(maps.Keys(t.Fixed)), slices.Sorted(maps.Keys(t.Beside)))
		for _, column := range needed {
			if table.Column(column) < 0 {
				return nil, errs.New(errs.Meaning, "bad-mapping", "the test %q needs column %q, which table %q lacks",
					heading, column, table.Name).
					WithHint("add it, or name the table's test, value and unit columns with assay measure set")
			}
		}
		tests = append(tests, t)
	}
	return tests, nil
}
