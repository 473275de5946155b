package supersede

import (
	"context"
	"sort"

	"github.com/RoaringBitmap/roaring/v2"

	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// Store reads segments; *storage.Store implements it.
type Store interface {
	Scan(ctx context.Context, req *scan.Request) (scan.Scan, error)
	Stats(ctx context.Context, seg *schema.Segment) (*segment.StatsFile, error)
}

// Cause says why keys are compared.
type Cause uint8

// The causes.
const (
	Load      Cause = iota // a file arrives, and may replace others
	Exchange               // stored deliveries arrive or leave, as in a revert or an approval
	Statement              // a key that arrives must be free, and one that leaves is deleted
	NewKey                 // all deliveries arrive, and every row is judged anew
	NewRules               // likewise, but no superseded row returns: an erasure may have removed its successor
)

// Rows are some or all rows of a delivery.
type Rows struct {
	Delivery *catalog.Delivery
	Segments []schema.Segment
	Spool    *Spool // instead of Segments, in the order of their lines
	// Only has the positions of the rows that are meant, for those of the Segments that are not meant whole.
	Only map[schema.ID]*roaring.Bitmap

	Outlasted bool // they leave, but their deletions stay; see Comparison.Outlasted
}

// Request describes a change to one source.
type Request struct {
	Store    Store
	Sort     sink.Config
	Snapshot *catalog.Snapshot
	Table    *schema.Table // without a key, all shelved rows that arrive count again
	Cause    Cause

	Arriving, Leaving []Rows
	Staying           []*catalog.Delivery // their rows in Leaving do not stay
	Ignored           []int               // columns whose change amends nothing
	Updates           bool                // the Statement is an UPDATE
	KeepsKeys         bool                // it gives no row another key

	// Foreign has rows of other sources that may be the same results, since inserted rows name no source. They never
	// move. If they are hidden from the caller, only one that names the same patient is counted.
	Foreign         []Rows
	ForeignIsHidden bool

	// Export has the period of a rolling export and those of its months. A result whose date was corrected may have
	// been in any of them.
	Export    []string
	LastLines *LastLines // of that export; may be nil

	// OnceNumeric has, for a Load, the deliveries with deleted rows that were stored while a key of text was numeric.
	OnceNumeric []*catalog.Delivery

	erased *ErasedLines // set by ErasedLines.Compare
}

// Counts classifies the rows of a file. The first six add up to them.
type Counts struct {
	New       int64 `json:"new"`
	Unchanged int64 `json:"unchanged"`
	Amended   int64 `json:"amended"`
	Withdrawn int64 `json:"withdrawn"`
	Outdated  int64 `json:"outdated"` // a later period has the result with other values
	Repeated  int64 `json:"repeated"` // a later line has the result

	Reused       int64 `json:"reused"`        // keys that name more than one patient
	Undeleted    int64 `json:"undeleted"`     // new results that a statement had deleted
	StillDeleted int64 `json:"still_deleted"` // unchanged results that stay deleted
	StillUpdated int64 `json:"still_updated"` // unchanged results that keep the cells of an UPDATE
	Overwritten  int64 `json:"overwritten"`   // results that lose the cells of an UPDATE
	AlsoInserted int64 `json:"also_inserted"` // results that now count beside an inserted row with their key
}

// Add adds other counts.
func (c *Counts) Add(o Counts) {
	c.New += o.New
	c.Unchanged += o.Unchanged
	c.Amended += o.Amended
	c.Withdrawn += o.Withdrawn
	c.Outdated += o.Outdated
	c.Repeated += o.Repeated
	c.Reused += o.Reused
	c.Undeleted += o.Undeleted
	c.StillDeleted += o.StillDeleted
	c.StillUpdated += o.StillUpdated
	c.Overwritten += o.Overwritten
	c.AlsoInserted += o.AlsoInserted
}

// Comparison is the outcome of Compare. It must be closed.
type Comparison struct {
	Counts
	Periods []string // of the staying deliveries within reach
	Apart   int64    // versions that both count, because they are beyond each other's reach
	Divided int64    // rows whose key another month of the same export has too
	Revived int64    // of Reused, those whose latest version may have been erased or deleted

	Unordered int64 // results of a new key whose last line is unknown

	Differing      int64   // of Repeated, those with other cells than the later line
	FirstDiffering []int64 // the indexes of the first few among the rows of their file

	Suppressed  int64             // rows that stay out, because their result was deleted under the former key
	Outranked   int64             // lines whose result was deleted in a later file that has left
	OutrankedBy *catalog.Delivery // which keeps such a deletion

	// Known has the indexes, among the rows of the file, of up to maxKnown rows whose key counts in a staying delivery.
	Known []int64

	req        Request
	inputs     []*input // by position
	rows       int64    // of all inputs
	marks      marks
	settled    marks // rows that have moved before the keys are compared
	footprints footprints
	lost       *catalog.Delivery   // it leaves, and its keys cannot be read
	erased     []*catalog.Delivery // that stay, and may have lost a row that superseded another patient's; lowest first
	nearOnly   bool                // Request.Export does not widen the reach
	passedOver bool                // a delivery was left out for that
}

type role uint8

const (
	staying role = iota
	arriving
	leaving
	foreign
)

// input is a segment or a spool. The rows of all inputs are numbered consecutively, by their position.
type input struct {
	delivery *catalog.Delivery
	segment  schema.Segment
	only     *roaring.Bitmap // see Rows.Only
	spool    *Spool
	retained bool // a sort keeps the batches of the spool
	outlasts bool // its tombstones are kept, although their file leaves
	role     role
	shelf    schema.Shelf
	first    int64 // position

	rank     int // of its delivery; higher wins
	moves    [schema.NumShelves]int64
	compared bool // it has rows whose cells must be compared
}

// Compare decides where the rows of a source belong after a change.
func Compare(ctx context.Context, req Request) (*Comparison, error) {
	// Most months of an export find all their results nearby, and need not read the keys of the others.
	c, err := newComparison(ctx, req, req.Cause == Load)
	if err != nil || !c.passedOver || c.New+c.Withdrawn == 0 {
		return c, err
	}
	c.Close()
	return newComparison(ctx, req, false)
}

func newComparison(ctx context.Context, req Request, nearOnly bool) (*Comparison, error) {
	c := &Comparison{req: req, nearOnly: nearOnly, footprints: footprints{snap: req.Snapshot, table: req.Table}}
	c.marks = c.newMarks()

	for _, rows := range req.Arriving {
		c.addInputs(rows, arriving)
	}
	for _, rows := range req.Leaving {
		c.addInputs(rows, leaving)
	}

	err := c.suppressUnderFormerKey(ctx)
	if err == nil {
		err = c.suppressPaddedRepeats(ctx)
	}
	if err == nil && req.Table.HasKey() {
		err = c.compareKeys(ctx)
	} else if err == nil {
		err = c.clearShelves(ctx)
	}
	// With a damaged footprint, the comparison may have missed a version. A new key reads every delivery anyway, and
	// replaces the footprint.
	if err == nil && req.Cause != NewKey {
		err = c.footprints.damage
	}
	if err == nil {
		err = c.marks.finish(ctx)
	}
	if err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

// Close removes the temporary files. c may be nil.
func (c *Comparison) Close() {
	if c != nil {
		c.marks.close()
		c.settled.close()
	}
}

// Footprints returns the documents that must be committed with the change.
func (c *Comparison) Footprints() []catalog.Document { return c.footprints.changed() }

func (c *Comparison) addInputs(rows Rows, r role) []*input {
	from := len(c.inputs)
	if rows.Spool != nil {
		c.inputs = append(c.inputs, &input{delivery: rows.Delivery, spool: rows.Spool, role: r, first: c.rows})
		c.rows += rows.Spool.rows
	}
	for _, s := range rows.Segments {
		in := &input{delivery: rows.Delivery, segment: s, role: r, shelf: s.Shelf(), first: c.rows}
		in.only, in.outlasts = rows.Only[s.ID], rows.Outlasted && in.shelf.IsTombstone()
		c.inputs = append(c.inputs, in)
		c.rows += s.Rows
	}
	return c.inputs[from:]
}

func (c *Comparison) inputAt(position int64) *input {
	return c.inputs[sort.Search(len(c.inputs), func(i int) bool { return c.inputs[i].first > position })-1]
}
