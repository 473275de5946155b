package schema

import (
	"github.com/assaydb/assay/storage/errs"
)

// Attachment locates the files of an attached table: external Parquet files that are read in place. It is zero for
// ordinary tables.
type Attachment struct {
	Location string `json:"location"` // file or s3 URL, as given by the user
	Format   string `json:"format"`
}

// FormatParquet is the format of attached files that no table format, such as Delta Lake, manages.
const FormatParquet = "parquet"

// IsAttached reports whether the table consists of external files.
func (t *Table) IsAttached() bool { return t.Attached != Attachment{} }

// CheckNotAttached returns the error for an attempt to modify an attached table, or nil if t is not attached.
func (t *Table) CheckNotAttached(what string) error {
	if !t.IsAttached() {
		return nil
	}
	return errs.New(errs.Conflict, "attached-table", "table %q is attached to %s and is read-only: %s",
		t.Name, t.Attached.Location, what).
		WithHint("change the files there and attach them again, or load into another table")
}

// Describe returns a description of an attached table's location, or "" for other tables.
func (t *Table) Describe() string {
	if !t.IsAttached() {
		return ""
	}
	return "attached in place: external " + t.Attached.Format + " files at " + t.Attached.Location
}
