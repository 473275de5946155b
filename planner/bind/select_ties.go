package bind

import (
	"slices"

	"github.com/assaydb/assay/planner/decorrelate"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
)

// recordWrittenKeys notes that the keys which a top-N has so far are those of its ORDER BY.
func (t *statementTotals) recordWrittenKeys(sort *logical.Sort) {
	if sort.Count < 0 {
		return
	}
	if t.writtenKeys == nil {
		t.writtenKeys = map[*logical.Sort]int{}
	}
	t.writtenKeys[sort] = len(sort.Keys)
}

// firstRowQuery is a subquery such as (SELECT value FROM labs WHERE ... ORDER BY taken DESC LIMIT 1).
type firstRowQuery struct {
	query   *decorrelate.Subquery
	sort    logical.Sort // with the written keys only
	project *logical.Project
	orderBy []int // the columns of FROM that those keys read
	selects []int // and that the select list reads
}

// alignSubqueries makes subqueries that take their first row from the same table in the same order break ties alike:
// by the columns that any of them selects. Otherwise the latest value could appear beside the unit of another row.
func (s *selectBinder) alignSubqueries() error {
	var list []firstRowQuery
	for _, q := range s.subs.List {
		if f, ok := s.asFirstRowQuery(q); ok {
			list = append(list, f)
		}
	}

	for _, f := range list {
		var ties []int
		differs := false
		for _, other := range list {
			if slices.Equal(f.orderBy, other.orderBy) &&
				slices.Equal(f.project.Input.Fields(), other.project.Input.Fields()) {
				ties = appendMissing(ties, other.selects)
				differs = differs || !slices.EqualFunc(f.selected(), other.selected(), expr.Equal)
			}
		}
		if differs {
			f.query.Plan = f.withTies(ties)
		}
	}
	return nil
}

func (s *selectBinder) asFirstRowQuery(q *decorrelate.Subquery) (f firstRowQuery, ok bool) {
	if q.Joined || q.Kind != decorrelate.Scalar {
		return f, false
	}
	n := q.Plan
	if hiding, ok := n.(*logical.Project); ok && isPrefix(hiding) {
		n = hiding.Input
	}

	switch n := n.(type) {
	case *logical.Sort:
		written, limited := s.totals.writtenKeys[n]
		if !limited {
			return f, false
		}
		f.sort = *n
		f.sort.Keys = n.Keys[:written:written]
	case *logical.Limit:
		f.sort = logical.Sort{Input: n.Input, Count: n.Count, Offset: n.Offset}
	}
	if f.project, ok = f.sort.Input.(*logical.Project); !ok {
		return f, false
	}

	f.query = q
	for _, k := range f.sort.Keys {
		f.orderBy = appendMissing(f.orderBy, expr.Columns(f.project.Exprs[k.Column]))
	}
	for _, e := range f.selected() {
		f.selects = appendMissing(f.selects, expr.Columns(e))
	}
	return f, true
}

// isPrefix reports whether a projection only drops the last columns of its input.
func isPrefix(p *logical.Project) bool {
	for i, e := range p.Exprs {
		if c, ok := e.(*expr.Column); !ok || c.Index != i {
			return false
		}
	}
	return true
}

func (f firstRowQuery) selected() []expr.Expr { return f.project.Exprs[:len(f.query.Plan.Fields())] }

// withTies returns the plan of the subquery with columns of FROM as further sort keys.
func (f firstRowQuery) withTies(ties []int) logical.Node {
	p := &logical.Project{Input: f.project.Input, Exprs: slices.Clone(f.project.Exprs)}
	p.Names = slices.Clone(f.project.Names)
	sort, columns := f.sort, logical.ColumnRefs(p.Input)
	addKey := func(column int) {
		if !slices.ContainsFunc(sort.Keys, func(k logical.SortKey) bool { return k.Column == column }) {
			sort.Keys = append(sort.Keys, logical.SortKey{Column: column})
		}
	}
	for _, c := range ties {
		if outputIndex(p, columns[c]) < 0 {
			p.AddColumn(columns[c], expr.Format(columns[c]))
		}
		addKey(outputIndex(p, columns[c]))
	}
	for c := range f.selected() {
		addKey(c)
	}
	sort.Input = p
	return dropHidden(&sort, len(f.selected()))
}

// appendMissing appends the columns that the list lacks, except those of outer queries.
func appendMissing(list, columns []int) []int {
	for _, c := range columns {
		if c < decorrelate.ParamBase && !slices.Contains(list, c) {
			list = append(list, c)
		}
	}
	return list
}
