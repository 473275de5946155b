package sqlparse

import (
	"cmp"
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// ListEffect says whether the entries of a list hide or admit rows under a policy. It is an access.ListClassifier.
//
// A use is plain if the list stands in an IN, ANY, ALL or EXISTS under AND, OR and NOT, in a query that can only gain
// rows when the list does. Any other use counts as both.
func ListEffect(p *access.RowPolicy, list access.Read) access.ListEffect {
	both := access.ListEffect{Hides: true, Admits: true}
	text, err := WithAttributes(p.Using, nil)
	if err != nil {
		return both
	}
	condition, _, err := ParseCondition(text)
	if err != nil {
		return both
	}

	w := &listWalk{list: list.Table.Name, database: schema.DefaultDatabase}
	if database, _, qualified := strings.Cut(p.Table.Name, "."); qualified {
		w.database = database
	}
	w.condition(condition, true)
	return cmp.Or(w.effect, both)
}

// listWalk collects the uses of one list. The parameter admits of its methods says that a true condition, or a further
// row of a query, works towards showing the policy's row.
type listWalk struct {
	list     string
	database string // of names without one
	effect   access.ListEffect
}

func (w *listWalk) isList(database, name string) bool {
	return strings.EqualFold(catalog.TableName(cmp.Or(database, w.database), name), w.list)
}

// opaque counts each use within some nodes as both hiding and admitting.
func (w *listWalk) opaque(nodes ...any) {
	for _, m := range Mentions(nodes) {
		if !m.Function && w.isList(m.Database, m.Name) {
			w.effect = access.ListEffect{Hides: true, Admits: true}
		}
	}
}

func (w *listWalk) condition(e Expr, admits bool) {
	switch x := e.(type) {
	case *Logic:
		for _, operand := range x.Operands {
			w.condition(operand, admits)
		}
	case *Not:
		w.condition(x.Operand, !admits)
	case *In:
		w.opaque(x.Operand, x.List)
		w.query(x.Query, admits != x.Negate)
	case *Quantified:
		w.opaque(x.Operand)
		w.query(x.Query, admits != x.All)
	case *Subquery:
		if x.Exists {
			w.query(x.Query, admits)
		} else {
			w.opaque(x)
		}
	default:
		w.opaque(e)
	}
}

func (w *listWalk) query(query Query, admits bool) {
	switch q := query.(type) {
	case *Select:
		if isMonotone(q) {
			w.opaque(q.Items, q.GroupBy)
			w.table(CrossJoin(q.From), admits)
			w.condition(q.Where, admits)
			return
		}
	case *SetOperation:
		if q.Kind != Except && q.Limit == nil && len(q.With) == 0 {
			w.query(q.Left, admits)
			w.query(q.Right, admits)
			return
		}
	}
	w.opaque(query)
}

func (w *listWalk) table(from TableExpr, admits bool) {
	switch t := from.(type) {
	case *TableName:
		w.opaque(t.AsOf)
		if w.isList(t.Database, t.Name) {
			w.effect.Admits = w.effect.Admits || admits
			w.effect.Hides = w.effect.Hides || !admits
		}
		return
	case *DerivedTable:
		w.query(t.Query, admits)
		return
	case *Join:
		if t.Kind == InnerJoin && !t.Asof {
			w.table(t.Left, admits)
			w.table(t.Right, admits)
			w.condition(t.On, admits)
			return
		}
	}
	w.opaque(from)
}

// isMonotone reports whether a further input row leaves all rows of a query in its result.
func isMonotone(q *Select) bool {
	limits := q.Limit != nil || q.LimitBy != nil
	filtersGroups := q.Having != nil || q.Qualify != nil
	if limits || filtersGroups || len(q.With) > 0 {
		return false
	}
	return !slices.ContainsFunc(q.Items, func(item SelectItem) bool { return mayAggregate(item.Expr) }) &&
		!slices.ContainsFunc(q.OrderBy, func(item OrderItem) bool { return mayAggregate(item.Expr) })
}

// spellingFunctions are the scalar functions with which identifiers are usually aligned. Only the binder knows whether
// another name is an aggregate.
var spellingFunctions = strings.Fields("coalesce concat concat_ws ifnull lcase left lower lpad ltrim nullif replace " +
	"right rpad rtrim substr substring trim ucase upper")

func mayAggregate(e Expr) bool {
	_, found := References(e) // a subquery can aggregate the rows of the query around it
	Rewrite(e, func(x Expr) Expr {
		if call, ok := x.(*Call); ok && !call.Operator && !slices.Contains(spellingFunctions, call.Name) {
			found = true
		}
		return x
	})
	return found
}
