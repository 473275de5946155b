package accum

import (
	"github.com/assaydb/assay/storage/batch"
)

// State is an accumulator: one aggregate for many groups, which are numbered from 0. Grow must create a group before
// rows refer to it.
type State interface {
	// Grow ensures that groups 0 to n-1 exist. New groups are empty.
	Grow(n int)
	// Update adds rows of the argument columns.
	Update(r *Rows, args []*batch.Vector) error
	// Merge adds partial states, one per row of the state columns.
	Merge(r *Rows, state []*batch.Vector) error
	// Absorb merges groups from[i] of another state of the same aggregate into groups to[i]. Afterwards, other may only
	// be passed to further Absorb calls for different groups, which may be concurrent.
	Absorb(other State, from, to []int32) error
	// AppendState appends the partial states of the listed groups, one row each, to the builders of the state columns.
	AppendState(out []*batch.Builder, groups []int32)
	// Result appends the results of the listed groups.
	Result(out *batch.Builder, groups []int32) error
	// Bytes returns the memory in use.
	Bytes() int64
}

// Divisible is a State whose groups may grow without bound. Its partial state is one binary column. It is a Splitter or
// a Selector, either of which can finish a group that does not fit in memory.
type Divisible interface {
	State
	// AppendPart is AppendState restricted to part p of n, a power of two. The n parts merge to the whole.
	AppendPart(out []*batch.Builder, groups []int32, p, n int)
}

// Splitter is a Divisible whose parts are chosen by a hash of the value, so that they can be finished one by one. Part
// p of n consists of the parts 2p and 2p+1 of 2n.
type Splitter interface {
	Divisible
	// Collapse replaces the sets by the partial states of the same aggregate without DISTINCT; the collapsed states of
	// disjoint parts merge to the result of the whole.
	Collapse() (State, error)
}

// Shrinker is a State that can save memory when values repeat. Shrink is slow, so it is the last resort before
// spilling.
type Shrinker interface {
	State
	Shrink()
}

// Fallible is a State that can tell whether Result may return an error for any of its groups. Other states always may.
type Fallible interface {
	State
	MayFail() bool
}

// Additive is a State that does not grow with its rows, such as a sum. It may absorb its own groups: pair by pair, in
// the order given, and without changing the source.
type Additive interface {
	State
	Additive()
}

// Numberer is a State with a fast path for small integers and numbered identifiers. Differential tests disable it
// before the first row.
type Numberer interface {
	State
	DisableNumbering()
}

// Finalizer is a State that defers work which can run in parallel. Using it is optional: otherwise the work runs
// serially when a result is first needed.
type Finalizer interface {
	State
	// PendingParts returns the number of parts to finalize, or 0 if there are none.
	PendingParts() int
	// FinalizePart must be called once per part, from any goroutine, and EndFinalize after the last.
	FinalizePart(p int)
	EndFinalize()
}

// ResultFinalizer is a Finalizer whose deferred work serves only Result, not AppendState.
type ResultFinalizer interface {
	Finalizer
	FinalizesResultsOnly()
}

// Selector is a percentile that can find exact results among more values than fit in memory.
type Selector interface {
	Divisible
	// Select returns a state whose Result is that of all the states which replay visits, merged. It calls replay
	// several times, and each call must visit the same values in states of the receiver's Spec and groups. The returned
	// state supports only Result and Bytes.
	Select(replay func(visit func(State)) error) (State, error)
}

// Weighted is a State that accepts pre-aggregated rows. The result is bit-identical to that of the expanded rows.
type Weighted interface {
	State
	// UpdateWeighted is Update with a weight of at least 1 for each physical row of the arguments.
	UpdateWeighted(r *Rows, args []*batch.Vector, weights []int64) error
}
