package fragment

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
)

// JoinKind determines which rows a join emits.
type JoinKind uint8

// The joins, in their order on the wire: append only.
const (
	InnerJoin JoinKind = iota // pairs
	LeftJoin                  // pairs, plus unmatched probe rows padded with NULLs
	SemiJoin                  // probe rows with a match
	AntiJoin                  // probe rows without a match
	NotInJoin                 // null-aware AntiJoin: a NULL on either side drops the row; one key, no Cond
	AsofJoin                  // LeftJoin with only the first pair of each probe row, in the order of Nearest
)

// String names the join as EXPLAIN does.
func (k JoinKind) String() string {
	return [...]string{"inner", "left", "semi", "anti", "not in", "asof"}[k]
}

// Pairs reports whether the output holds the build side's columns.
func (k JoinKind) Pairs() bool { return k == InnerJoin || k == LeftJoin || k == AsofJoin }

// HashJoin builds a hash table from Build, spilling if necessary, and probes it with Probe.
//
// Rows match if all keys are equal and Cond is true; without keys every pair is tested. ProbeKeys and BuildKeys refer
// to their own side and have pairwise equal types. The output is the probe columns, followed by the build columns if
// Kind.Pairs. Cond always refers to both.
type HashJoin struct {
	Kind                 JoinKind
	Probe, Build         Node
	ProbeKeys, BuildKeys []expr.Expr
	Cond                 expr.Expr // nil: none
	Nearest              []SortKey // columns of Build; only in an AsofJoin

	// ProbeRows and BuildRows are estimates, or 0 if unknown. They are encoded only with Colocated.
	ProbeRows, BuildRows int64
	// Colocated says that both sides are divided alike among the tasks, by source or by a shuffle.
	Colocated bool
}

// Inputs returns the probe, then the build side.
func (n *HashJoin) Inputs() []Node { return []Node{n.Probe, n.Build} }

// Fields returns the probe columns, followed by the build columns if the join emits pairs.
func (n *HashJoin) Fields() []batch.Field {
	if !n.Kind.Pairs() {
		return n.Probe.Fields()
	}
	return slices.Concat(n.Probe.Fields(), n.Build.Fields())
}
