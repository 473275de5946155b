package fragment

import (
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
)

// Fragment is the part of a plan that one node runs. It is self-contained: the receiver needs no catalog lookups.
type Fragment struct {
	Query        schema.ID
	Stage        int    // its stage in the Plan
	CatalogIndex uint64 // the query's snapshot
	Zone         string // IANA time zone of the request; "" is UTC
	MemoryLimit  int64  // bytes granted on this node before it must spill
	Root         Node
	Output       Distribution
	Buffers      []Kept // the exchange buffers it reads
}

// Distribution says where a fragment's rows go.
type Distribution struct {
	Kind DistributionKind
	Keys []int // output ordinals, for Hash and Range

	// ID names the exchange buffer for the output, which is hashed by Keys into Parts partitions. It is assigned at run time. If it is zero, rows are streamed to the requester.
	ID    schema.ID
	Parts int
}

// BufferRef refers to a range of partitions in an exchange buffer on some node.
type Kept struct {
	Stage      int
	Node       string
	ID         schema.ID
	First, End int // partitions [First, End)
}

// MaxParts is the maximum number of partitions in an exchange buffer.
const MaxParts = 4096

// DistributionKind is how rows are routed to their consumers.
type DistributionKind uint8

// The distributions, in their order on the wire: append only.
const (
	Single DistributionKind = iota // all rows to one consumer
	Broadcast
	Hash
	Range
)

// Plan is a query divided into stages. Stage 0 runs on the coordinator and produces the result. The others run near their segments and feed the Receive nodes that name them.
type Plan struct {
	Stages []Fragment
	Fields []batch.Field // of the result

	// Work and Bytes are the estimated CPU time and compressed bytes to read. They decide where the plan runs.
	Work  time.Duration
	Bytes int64

	// Shared maps each reader stage to the common subplan that it aliases. It is not encoded: other nodes receive only fragments with buffer references.
	Shared map[int]int
}

// Origin returns the stage that computes a stage's rows: the aliased subplan for a reader, otherwise the stage itself.
func (p *Plan) Origin(stage int) int {
	if of, ok := p.Shared[stage]; ok {
		return of
	}
	return stage
}

// SharedNumber numbers the common subplans from 1. It returns 0 for other stages.
func (p *Plan) SharedNumber(stage int) int {
	of := slices.Sorted(maps.Values(p.Shared))
	return slices.Index(slices.Compact(of), p.Origin(stage)) + 1
}

// Node is a relational operator on the wire. Its output columns are ordinals 0..n-1; expressions refer to its inputs by
// ordinal (the second input's columns follow the first's).
type Node interface {
	// Inputs returns the operators it reads.
	Inputs() []Node
	// Fields returns its output columns.
	Fields() []batch.Field
}

// Scan reads segments of one table. Filter refers to Columns by ordinal and may refer to columns that are read for it alone:
// only the first Output columns are passed on.
type Scan struct {
	Table    *schema.Table
	Columns  []uint32 // column ids, virtual ones too
	Output   int
	Filter   expr.Expr // BOOLEAN or nil
	Segments []schema.Segment
	Ordinal  []int32 // per segment: its ordinal among all segments of the query, for RowPositionID
	Source   Source  // lazy alternative to Segments; expanded when encoded
	StandIns scan.PreAggregation

	// Bytes is the estimated compressed size to read, or 0 if unknown. It is used for scheduling and is not encoded.
	Bytes int64
}

// Source lists a scan's segments lazily. It may be iterated repeatedly, from any goroutine.
type Source interface {
	// Count returns an upper bound on the number of segments.
	Count() int64
	All() iter.Seq[*schema.Segment]
}

// Listed returns the scan with its segments listed.
func (n *Scan) Listed() *Scan {
	if n.Source == nil {
		return n
	}
	out := *n
	out.Source = nil
	for seg := range n.Source.All() {
		out.Segments = append(out.Segments, *seg)
	}
	return &out
}

// Filter keeps the rows for which Cond is true.
type Filter struct {
	Input Node
	Cond  expr.Expr
}

// Project computes expressions.
type Project struct {
	Input Node
	Exprs []expr.Expr
	Names []string
}

// AggregateMode is the phase of an aggregation.
type AggregateMode uint8

// The modes, in wire order: append only. Partial emits keys and states, Final merges them, and Complete does both.
const (
	Partial AggregateMode = iota
	Final
	Complete
)

// AggregateCall is one aggregate over columns of the input.
type AggregateCall struct {
	Spec   aggregate.Spec
	Args   []int // input ordinals; for Final the state columns follow from the position
	Filter int   // input ordinal of a BOOLEAN that admits rows, -1 for none
	Name   string
}

// Aggregate groups by the input columns Keys. Its output is the keys, then per call its result (Complete, Final) or its state
// columns (Partial). Final's input is the output of Partial. Without keys it gives one row, also over no input.
type Aggregate struct {
	Input Node
	Keys  []int
	Calls []AggregateCall
	Mode  AggregateMode
	// Weight is 1 plus the ordinal of the weight column of pre-aggregated input, or 0 for plain rows. Final has no weights.
	Weight int
}

// SortKey is one ordering column. NULL is smallest.
type SortKey struct {
	Column int
	Desc   bool
}

// Sort orders its input. With Limit >= 0 it is a top-N of Offset+Limit rows. With Ties > 0 it also keeps the rows that equal the last one in the first Ties keys.
type Sort struct {
	Input  Node
	Keys   []SortKey
	Limit  int64
	Offset int64
	Ties   int
}

// Limit passes Count rows after skipping Offset; Count < 0 means all.
type Limit struct {
	Input  Node
	Count  int64
	Offset int64
}

// Values produces constant rows.
type Values struct {
	Rows  [][]schema.Value
	Names []string
	Types []schema.Type

	// Feed, if set, streams further rows that are too many to materialize. Encoding a fragment drains it, up to MaxFeedRows.
	Feed schema.Feed
}

// Limits on the rows of a Feed that can be sent to another node.
const (
	MaxFed       = 1_000_000
	MaxFeedBytes = 256 << 20
)

// Receive reads the rows of another stage. If Keys is set, each sender's rows are sorted by it and are merged.
type Receive struct {
	Stage  int
	Output []batch.Field
	Keys   []SortKey
}
