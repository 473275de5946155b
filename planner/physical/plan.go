package physical

import (
	"iter"
	"time"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/steps"
)

// Snapshot is the part of a catalog snapshot that planning uses.
type Snapshot interface {
	Index() uint64
	// SegmentsWhere yields the live segments, skipping the groups that keep rejects.
	SegmentsWhere(table uint32, keep func(*catalog.GroupStats) bool) iter.Seq[*schema.Segment]
	// SegmentsOfSources is SegmentsWhere for the segments that may have rows of some sources.
	SegmentsOfSources(table uint32, sources []string, keep func(*catalog.GroupStats) bool) iter.Seq[*schema.Segment]
	// SourceNames lists the sources of a table in order.
	SourceNames(table uint32) []string
	// Summaries yields one summary per partition, skipping partitions whose leading values keep rejects.
	Summaries(table uint32, keep func(first []schema.Value) bool) iter.Seq[*catalog.Summary]
	Totals(table uint32) catalog.Totals
	StoredRecord(id schema.ID) (*catalog.Delivery, bool)
}

// Options configures Build.
type Options struct {
	Steps *steps.Budget // of the statement; may be nil

	Query  schema.ID
	Zone   string
	Memory int64                         // granted to the query on each node
	Past   func(version uint64) Snapshot // for scans that read as of a catalog index

	// Measure returns the roles of the columns of a table of results. It may be nil.
	Measure func(*schema.Table) (measure.Columns, bool)

	// SegmentBytes returns the exact compressed size of some columns of a segment, or false if its statistics are
	// unavailable. It may be nil.
	SegmentBytes func(seg *schema.Segment, columns []uint32) (int64, bool)

	// LazySegments is the segment count from which a scan is planned by partition. 0 selects the default.
	LazySegments int64
	// ExactBytes spends more time on Plan.Bytes and never rounds it down, because it will be reserved from a budget.
	ExactBytes bool

	// Nodes is the number of nodes available. Exchange is the group count from which an aggregation is shuffled: 0
	// selects the default and -1 disables shuffles.
	Nodes    int
	Exchange int64
	// Oversized has the build sides that an earlier run has found too large to broadcast.
	Oversized []BuildSide

	// Reuse says that the partial aggregates of the plan will be kept; see reusable.go.
	Reuse bool
	// WholeSources reports whether it pays to give each source of some scans to one node. If it is nil, no stage runs
	// by source.
	WholeSources func([]*fragment.Scan) bool
	// IsCold reports whether a segment lives in the mirror alone, for EXPLAIN. It is nil if none does.
	IsCold func(entry, segment schema.ID) bool

	// Rollups is nil if the plan must read none.
	Rollups *Rollups
	// Index returns a table's covering index on this node, or nil. It is nil if the plan must read none.
	Index func(_ *catalog.Snapshot, table uint32) *CoveringIndex

	// Column returns a column's statistics. It may be nil.
	Column func(t *schema.Table, column uint32) (ColumnStats, bool)

	Disabled         string // for Fragment.Disabled
	NoRowShuffle     bool   // always group before a shuffle
	NoEager          bool   // never group before a join, a union or grouping sets
	NoWindowJoin     bool   // never compute window totals by a second scan
	NoSecondScan     bool   // never scan a table twice to save other work
	NoTopN           bool   // never add a top-N below a window or a join
	NoReorder        bool   // join in the order of the text
	NoPrune          bool   // read every segment
	NoMetadata       bool   // never compute aggregates from statistics
	NoPreAggregation bool   // never read pre-aggregated rows
}

// Plan is a query ready to run.
type Plan struct {
	*fragment.Plan
	Logical         logical.Node // what it was built from
	Bytes           int64        // upper bound on the compressed bytes to read
	Segments, Total int64        // segments to read, and all live segments of the tables
	ScansTwice      bool         // Options.NoSecondScan would read fewer bytes
	isCold          func(entry, segment schema.ID) bool
	scans           map[*fragment.Scan]scanCost
	joinRows        map[fragment.Node]int64 // estimated output rows of each join
	rowFiltered     map[uint32]bool         // tables with a policy row filter
	work            time.Duration           // estimated CPU time

	// Inline lists the logical.Shared groups that are cheaper to recompute for each reader. The caller should inline
	// them and plan again.
	Inline []int

	// Broadcasts has the build sides that go to every node, by their stage.
	Broadcasts map[int]BuildSide

	Rollups []RollupNote
	// Indexed names the tables whose covering index a scan reads.
	Indexed []string
	// FromSegments, which the caller of Build may set, returns a plan for the same result without rollups and indexes.
	FromSegments func() (*Plan, error)
}

type scanCost struct{ bytes, segments, total int64 }

// ColumnStats holds the statistics of a table column.
type ColumnStats struct {
	Distinct int64   // approximate; 0 if unknown
	Nulls    float64 // as a fraction of the rows
	Min, Max schema.Value
	Known    bool // Min and Max are valid
}
