package schema

import (
	"time"

	"github.com/assaydb/assay/storage/errs"
)

// Attachment locates the files of an attached table: external Parquet files that are read in place. It is zero for
// ordinary tables.
type Attachment struct {
	Location string `json:"location"` // file or s3 URL, as given by the user
	Format   string `json:"format"`
}

// AttachOptions are the choices with which a table is attached, and with which it is refreshed.
type AttachOptions struct {
	Exclude        []string        `json:"exclude,omitempty"`         // columns to omit, such as unreadable ones
	Columns        []string        `json:"columns,omitempty"`         // if set, all other columns are omitted
	TimeZone       string          `json:"time_zone,omitempty"`       // of times that have none; default UTC
	Subseconds     string          `json:"subseconds,omitempty"`      // cut: drop digits below a microsecond
	Hex            []string        `json:"hex,omitempty"`             // columns of bytes to read as hexadecimal digits
	PartitionTypes map[string]Type `json:"partition_types,omitempty"` // by column; the others are inferred
}

// Held says what an attached table holds. It is zero if the table was last attached below format level 3.
type Held struct {
	Version string `json:"version"` // a Delta version, an Iceberg snapshot ID, or a digest of plain files
	Since   int64  `json:"since"`   // when it was attached, in Unix microseconds
	Options string `json:"options"` // AttachOptions in JSON, which keeps Traits comparable
}

// AttachOptions returns the options of an attached table, and whether they were recorded.
func (t *Table) AttachOptions() (o AttachOptions, recorded bool) {
	decodeTrait(t.Held.Options, &o)
	return o, t.Held.Options != ""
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

// Describe returns a description of an attached table's location and version, or "" for other tables.
func (t *Table) Describe() string {
	if !t.IsAttached() {
		return ""
	}
	text := "attached in place: external " + t.Attached.Format + " files at " + t.Attached.Location
	if t.Held.Version != "" {
		text += ", version " + t.Held.Version + " since " + time.UnixMicro(t.Held.Since).UTC().Format(time.RFC3339)
	}
	return text
}
