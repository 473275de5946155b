package schema

import "github.com/assaydb/assay/storage/errs"

// View is the query that defines a view. The table's columns are the query's columns at the time the view was created,
// under the view's names.
type View struct {
	Query string   `json:"query"` // as it was written
	Names []string `json:"names"` // the query's own name for each of the table's columns
}

// ReadersZone is the Traits.Zone of a view that computes in the time zone of the statement that reads it.
const ReadersZone = "reader"

// IsView reports whether the table is a view.
func (t *Table) IsView() bool { return t.View != nil }

// Noun returns "table" or "view", for messages.
func (t *Table) Noun() string {
	if t.IsView() {
		return "view"
	}
	return "table"
}

func (t *Table) validateView() error {
	if t.View.Query == "" || len(t.View.Names) != len(t.Columns) || len(t.PartitionBy)+len(t.SortBy) > 0 ||
		t.IsAttached() {
		return errs.New(errs.Invalid, "bad-view",
			"view %q needs a query and one name per column, and cannot be partitioned, sorted or attached", t.Name)
	}
	return nil
}
