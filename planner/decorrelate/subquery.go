package decorrelate

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Reserved ranges of column ordinals. Those from SubqueryBase up are placeholders for subquery results. Those from
// ParamBase up appear inside a subquery and refer to values of an outer query.
const (
	SubqueryBase = 1 << 26
	ParamBase    = 1 << 27
)

// Kind is the way an expression uses a subquery.
type Kind uint8

// Subquery kinds.
const (
	Scalar     Kind = iota // (SELECT ...) as a value or row
	Exists                 // EXISTS (SELECT ...)
	In                     // x IN (SELECT ...)
	Quantified             // x > ANY (SELECT ...), x = ALL (SELECT ...)
)

// Subquery is a bound query inside an expression.
type Subquery struct {
	Kind     Kind
	Plan     logical.Node
	Params   []Param
	Operands []expr.Expr // over the outer query
	Op       string      // comparison operator of Quantified
	All      bool        // ALL rather than ANY
	Pos      sqlparse.Pos
	Joined   bool // already part of the outer plan
}

// Param is a correlated value. The subquery refers to it as the column with ordinal ID.
type Param struct {
	ID    int
	Value expr.Expr // over the outer query
}

// Subqueries collects the subqueries of a SELECT or an ON condition.
type Subqueries struct {
	List         []*Subquery
	placeholders []subqueryColumn // indexed by ordinal - SubqueryBase

	Aliases func(name string) (expr.Expr, bool) // select items visible to subqueries; may be nil
}

type subqueryColumn struct {
	query  *Subquery
	column int
}

// Placeholder returns a column that stands for a result column of q until a Joiner replaces it.
func (s *Subqueries) Placeholder(q *Subquery, column int, name string, t schema.Type) expr.Expr {
	s.placeholders = append(s.placeholders, subqueryColumn{q, column})
	return &expr.Column{Index: SubqueryBase + len(s.placeholders) - 1, Name: name, Typ: t}
}

func isSubquery(column int) bool { return column >= SubqueryBase && column < ParamBase }

// HasSubquery reports whether e contains a subquery placeholder.
func HasSubquery(e expr.Expr) bool {
	for _, c := range expr.Columns(e) {
		if isSubquery(c) {
			return true
		}
	}
	return false
}

// IsCorrelated reports whether a plan references an outer query.
func IsCorrelated(n logical.Node) bool {
	for _, e := range logical.Expressions(n) {
		if cols := expr.Columns(e); len(cols) > 0 && cols[len(cols)-1] >= ParamBase {
			return true
		}
	}
	return slices.ContainsFunc(n.Inputs(), IsCorrelated)
}
