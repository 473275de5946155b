package segment

import "github.com/assaydb/assay/storage/schema"

// Defaults of Options.
const (
	// DefaultRowGroupRows is large enough to amortize a dictionary, and small enough that a file of a million rows
	// keeps four readers busy.
	DefaultRowGroupRows = 256 << 10
	// DefaultRowGroupBytes closes a row group early when its values grow past it, which bounds the writer's memory.
	DefaultRowGroupBytes = 32 << 20
	// DefaultPageRows is the number of rows per page. It is the same in every column, so a page ordinal identifies the
	// same rows in all of them.
	DefaultPageRows = 16 << 10
	// SortedPageRows replaces DefaultPageRows if the table has a sort key. A value of that key with a thousandth of 2
	// million rows then lies in at most two of 245 pages.
	SortedPageRows = 8 << 10
)

// Above wideTableColumns, per-column overhead of a few kilobytes outweighs the data. Such wide tables use row groups of
// half the size, free their buffers after each, and omit sketches and row groups from the statistics file.
const (
	wideTableColumns = 1024
	maxChunks        = 16 << 10 // per segment of a wide table
)

// Options configures a Writer. Table is required; zero values select the defaults.
type Options struct {
	Table    *schema.Table
	ID       schema.ID // segment ID
	Delivery schema.ID // value of _delivery, unless the batches supply that column

	RowGroupRows  int
	RowGroupBytes int64
	PageRows      int

	Parallel int // columns encoded at once; 0 means one

	// NewSpool, if set, lets the writer put each column's chunks together. It then writes to the file only in Close.
	NewSpool func() (Spool, error)
	NoDigest bool // leave Info.SHA256 to VerifyChecksum

	Bare bool // omit _delivery, for writing a query result as Parquet
	// Metadata has further keys and values for the footer. It is called when the file is closed.
	Metadata func() [][2]string

	PositiveFieldIDs bool           // see DeliveryFieldID
	FieldIDs         map[uint32]int // the Parquet field IDs that differ from the IDs of their columns

	Labels        Labels // if set, _source and _period follow _delivery
	SubjectFilter uint32 // the column that gets a filter of subjects, or 0
	Lines         bool   // store schema.RowLineID; see lines.go
}

func (o Options) withDefaults() Options {
	if o.RowGroupRows <= 0 {
		o.RowGroupRows = DefaultRowGroupRows
	}
	if o.RowGroupBytes <= 0 {
		o.RowGroupBytes = DefaultRowGroupBytes
	}
	if o.Table != nil && len(o.Table.Columns) > wideTableColumns {
		o.RowGroupBytes = min(o.RowGroupBytes, DefaultRowGroupBytes/2)
	}
	if o.PageRows <= 0 {
		o.PageRows = DefaultPageRows
		if o.Table != nil && len(o.Table.SortBy) > 0 {
			o.PageRows = SortedPageRows
		}
	}
	o.Parallel = max(1, o.Parallel)
	return o
}

// deliveryColumn is the stored column that names each row's delivery. Its ID is the virtual one's.
func deliveryColumn() schema.Column {
	return schema.Column{ID: schema.VirtualDeliveryID, Name: schema.VirtualDelivery, Type: schema.TypeVarchar}
}
