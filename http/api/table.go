package api

import (
	"time"

	"github.com/assaydb/assay/raft/jsontypes/measure"
	"github.com/assaydb/assay/storage/schema"
)

// TableChange is the body of PUT /v1/tables/{t}. Omitted fields are left unchanged.
type TableChange struct {
	TableDefinition
	Inferred *bool `json:"inferred,omitempty"` // treat it like a table that a load created
	Private  bool  `json:"private,omitempty"`  // only for a new table, whose owner the caller becomes
}

// TableDefinition is the part of a table that its manager chooses.
type TableDefinition struct {
	Name        string       `json:"name,omitempty"`
	Columns     []Column     `json:"columns,omitempty"`
	PartitionBy []string     `json:"partition_by,omitempty"`
	SortBy      []string     `json:"sort_by,omitempty"`
	Codec       schema.Codec `json:"codec,omitempty"`
	Policy      *Policy      `json:"policy,omitempty"`
	Reference   *bool        `json:"reference,omitempty"`  // it holds codes or a list, and takes no hospital's files
	Subject     *Subject     `json:"subject,omitempty"`    // an empty one drops it
	NoSubject   bool         `json:"no_subject,omitempty"` // it is not about patients, whatever its columns are called
	Key         *Key         `json:"key,omitempty"`        // one without columns drops it
	Protected   *bool        `json:"protected,omitempty"`  // readers need a grant by name, and get pseudonyms

	ColumnTraits map[string]schema.ColumnTraits `json:"column_traits,omitempty"` // by column; {} drops all
}

// Subject names the column that identifies the person whom a row is about.
type Subject struct {
	Column       string   `json:"column,omitempty"`
	PerSource    bool     `json:"per_source,omitempty"`    // two sources may give one identifier to different people
	SourceColumn string   `json:"source_column,omitempty"` // holds each row's source, in place of _source
	Hashes       []string `json:"hashes,omitempty"`        // labels of the HASH masks through which it was copied
}

// Key names the columns that identify a result within its source.
type Key struct {
	Columns   []string   `json:"columns"`
	Withdrawn *Withdrawn `json:"withdrawn,omitempty"`
	Reach     int        `json:"reach,omitempty"` // periods that a load looks at on each side; 3 by default, -1 for all

	ApproveReused bool `json:"approve_reused,omitempty"` // stored rows are superseded even if their patients differ
}

// Withdrawn names the values of a status that withdraw a result.
type Withdrawn struct {
	Column string   `json:"column"`
	Values []string `json:"values"`
}

// Column is a column of a table.
type Column struct {
	Name string      `json:"name"`
	Type schema.Type `json:"type"`
}

// Policy controls schema evolution by loads. Empty fields select the default: an inferred table adapts to its files,
// and a declared table does not.
type Policy struct {
	Columns string `json:"columns,omitempty"` // add, ignore or refuse
	Widen   string `json:"widen,omitempty"`   // yes or no
}

// Table is the definition and size of a table.
type Table struct {
	TableDefinition
	ID         uint32 `json:"id"`
	Database   string `json:"database,omitempty"` // with which Name begins; absent for assay
	Version    uint32 `json:"version"`
	Inferred   bool   `json:"inferred"`
	Rows       int64  `json:"rows"`
	Bytes      int64  `json:"bytes"`
	Segments   int64  `json:"segments"`
	Deliveries int64  `json:"deliveries"`
	Private    bool   `json:"private,omitempty"` // grants on its whole database reach it only for its owner
	Partial    bool   `json:"partial,omitempty"` // the caller sees a part; totals that it may not know are 0
	// HiddenVirtual lists which of _source and _period the caller may not read.
	HiddenVirtual []string `json:"hidden_virtual,omitempty"`

	PersonalColumns []string `json:"personal_columns,omitempty"` // they seem to name patients, and it has no subject
	ClosedColumns   []string `json:"closed_columns,omitempty"`   // a grant without a list of columns leaves them closed

	Attached *schema.Attachment `json:"attached,omitempty"` // location of the external files, if any
	Holds    *Holding           `json:"holds,omitempty"`    // set with Attached

	Measure  *measure.Columns `json:"measure,omitempty"`  // set by PUT /v1/tables/{t}/measure
	Standard *Standard        `json:"standard,omitempty"` // set if anything is mapped, and the caller can read it
	// MappingEmpty is set in place of Standard if the caller can read the standard view, but nothing is mapped yet.
	MappingEmpty bool `json:"mapping_empty,omitempty"`

	Materialized bool `json:"materialized,omitempty"` // it is a materialized view, and takes no loads
	Release      bool `json:"release,omitempty"`      // it holds protected counts, and takes no loads
	Untraced     bool `json:"untraced,omitempty"`     // it holds copies that an erasure cannot follow

	OptOutList bool `json:"opt_out_list,omitempty"` // the platform's, which comes with the first protected table
}

// Standard is a table's standard view, with the columns that make up a result there.
type Standard struct {
	View    string          `json:"view"`
	Measure measure.Columns `json:"measure"`
}

// Holding says which state of its external files an attached table holds. Version and Options are absent if it was
// last attached below format level 3.
type Holding struct {
	Version string                `json:"version,omitempty"` // Delta version, Iceberg snapshot ID or a digest
	Since   time.Time             `json:"since"`
	Options *schema.AttachOptions `json:"options,omitempty"`
}

// AttachRequest is the body of POST /v1/tables/{t}/attach. An empty one refreshes the table with the options it has.
type AttachRequest struct {
	Location string   `json:"location"`
	Format   string   `json:"format"`
	Exclude  []string `json:"exclude"` // column names

	Columns []string `json:"columns,omitempty"` // if set, all other columns are excluded

	TimeZone       string                 `json:"time_zone,omitempty"`       // of times that have none; default UTC
	Subseconds     string                 `json:"subseconds,omitempty"`      // cut: drop digits below a microsecond
	Hex            []string               `json:"hex,omitempty"`             // columns to read as hexadecimal digits
	PartitionTypes map[string]schema.Type `json:"partition_types,omitempty"` // by column; the others are inferred
}

// AttachedTable is the response to an AttachRequest.
type AttachedTable struct {
	Table
	AttachOutcome
}

// AttachOutcome describes the effect of an AttachRequest.
type AttachOutcome struct {
	Files        int    `json:"files"`
	Unchanged    bool   `json:"unchanged"` // the same files were already attached
	CatalogIndex uint64 `json:"catalog_index"`

	LeftOut  []LeftOutFile   `json:"left_out,omitempty"` // every file at the location that is not attached
	Warnings []AttachWarning `json:"warnings,omitempty"`
}

// LeftOutFile is a file that is not attached.
type LeftOutFile struct {
	Path        string `json:"path"` // relative to the location
	Reason      string `json:"reason"`
	Bookkeeping bool   `json:"bookkeeping,omitempty"` // a checksum or marker, which has no rows
}

// AttachWarning reports what was left out, assumed or changed.
type AttachWarning struct {
	Code    string `json:"code"`
	Message string `json:"message"`
}

// Units maps column names to units of measure. They are labels; no value is converted.
type Units map[string]string

// RollupStatus says how many of a table's live rows have a rollup. The rest are of small hospitals, or have values
// that seldom repeat.
type RollupStatus struct {
	Enabled bool   `json:"enabled"`
	WhyNot  string `json:"why_not,omitempty"` // unless it is enabled
	Rows    int64  `json:"rows"`

	CountedRows int64 `json:"counted_rows"`
	RollupRows  int64 `json:"rollup_rows"` // the combinations of values among them
	RollupBytes int64 `json:"rollup_bytes"`
	PendingRows int64 `json:"pending_rows"` // being counted, or following new opt-outs, in the background

	// ColdRows are counted only on request, which reads about ColdBytes from the store in about ColdRequests.
	ColdRows     int64 `json:"cold_rows"`
	ColdBytes    int64 `json:"cold_bytes"`
	ColdRequests int64 `json:"cold_requests"`
}

// SortStatus says what would let queries skip more of a table.
type SortStatus struct {
	Recommended []string `json:"recommended,omitempty"` // a sort key for a table of results that has none
	Unsorted    bool     `json:"unsorted"`              // some segments are from before the sort key
}
