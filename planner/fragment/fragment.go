package fragment

import (
	"maps"
	"slices"
	"time"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// Fragment is the part of a plan that one node runs. It is self-contained: the receiver needs no catalog lookups.
type Fragment struct {
	Query        schema.ID
	Stage        int    // its stage in the Plan
	CatalogIndex uint64 // the query's snapshot
	Zone         string // IANA time zone of the request; "" is UTC
	MemoryLimit  int64  // bytes granted on this node before it must spill
	Disabled     string // the optimizations to switch off, separated by commas
	Root         Node
	Output       Distribution
	Buffers      []BufferRef // the exchange buffers it reads

	// BySource says that each task must scan whole sources, the same in all its scans. In the reader of a common
	// subplan it says that a task reads the rows of its own sources.
	BySource bool

	// Reusable says that the stage ends in small partial aggregates, which the coordinator may keep for the next run of
	// the query. It is not encoded.
	Reusable bool

	// Lease names the state that the query's fragments share on a node. Broadcasts lists the input stages whose rows
	// are the same for all tasks of this stage. Both are set at run time and sent beside the encoded fragment.
	Lease      schema.ID
	Broadcasts []int
}

// Distribution says where a fragment's rows go.
type Distribution struct {
	Kind DistributionKind
	Keys []int // output ordinals, for Hash
	// Grouped says that the receivers of a Hash only group by Keys, which may then be batch.Numbered.
	Grouped bool
	// ByNumber says that the first key is a text of many values, and is hashed as a prefix and a number.
	ByNumber bool

	// ID names the exchange buffer for the output, which is hashed by Keys into Parts partitions. It is assigned at run
	// time. If it is zero, rows are streamed to the requester.
	ID    schema.ID
	Parts int
}

// BufferRef refers to a range of partitions in an exchange buffer on some node.
type BufferRef struct {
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
	groupedHash // only on the wire; older nodes accept it, and partition by Keys whatever the kind
)

// Plan is a query divided into stages. Stage 0 runs on the coordinator and produces the result. The others run near
// their segments and feed the Receive nodes that name them.
type Plan struct {
	Stages []Fragment
	Fields []batch.Field // of the result

	// Work and Bytes are the estimated CPU time and compressed bytes to read. They decide where the plan runs.
	Work  time.Duration
	Bytes int64

	// Shared maps each reader stage to the common subplan that it aliases. It is not encoded: other nodes receive only
	// fragments with buffer references.
	Shared map[int]int

	// Replan returns a plan with the same result that does not broadcast a stage, or nil. The field itself may be nil.
	Replan func(oversized int) (*Plan, error)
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
