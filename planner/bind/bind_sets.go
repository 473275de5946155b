package bind

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// groupingBase is the first ordinal that stands for GROUPING(...) while a SELECT is bound. It lies among the aggregates': it may stand
// where they may.
const groupingBase = aggregateBase + 1<<23

// maxSets bounds the grouping sets of a SELECT.
const maxSets = 1024

// grouping is GROUPING(a, b).
type grouping struct {
	args []expr.Expr
	pos  sqlparse.Pos
	keys []int // places of args among the keys
}

// groupingSets binds WITH ROLLUP, which is a set for each beginning of the list, and GROUPING SETS.
func (s *selection) groupingSets(listed []int) error {
	q := s.query
	if q.Rollup {
		for n := len(listed); n >= 0; n-- {
			s.sets = append(s.sets, set(listed[:n]))
		}
	}
	for _, list := range q.Sets {
		keys := []int{}
		for _, g := range list {
			k, err := s.groupKey(g)
			if err != nil {
				return err
			}
			keys = append(keys, k)
		}
		s.sets = append(s.sets, set(keys))
	}
	if len(s.sets) > maxSets {
		return s.errorf(q.Pos, errs.TooLarge, "too-many-sets", 1235, "the SELECT groups by %d sets, and %d are allowed", len(s.sets), maxSets)
	}
	if len(s.keys) == 0 && len(s.sets) > 0 && len(s.aggs.calls) == 0 {
		count, err := countOf() // the rows become one group although nothing is aggregated
		if err != nil {
			return err
		}
		s.aggs.add(count)
	}
	if len(s.keys) == 0 && len(s.sets) == 1 {
		s.sets = nil // GROUPING SETS (()) is one group of all rows
	}
	return nil
}

// set is places in order, each once.
func set(keys []int) []int {
	out := slices.Clone(keys)
	slices.Sort(out)
	return slices.Compact(append([]int{}, out...))
}

// grouping binds GROUPING(a, b): a bit for each argument, 1 where it is not grouped by.
func (b *Binder) grouping(c clause, e *sqlparse.Call) (expr.Expr, error) {
	if c.aggs == nil || c.inside {
		return nil, b.errorf(e.Pos, errs.Meaning, "misplaced-aggregate", 1111, "GROUPING cannot be used %s", misplaced(c))
	}
	if len(e.Args) == 0 || len(e.Args) > 62 {
		return nil, b.errorf(e.Pos, errs.Meaning, "bad-arguments", 1582, "GROUPING takes 1 to 62 arguments, not %d", len(e.Args))
	}
	inner := c
	inner.inside, inner.aliasFirst = true, false
	args, err := b.exprs(inner, e.Args)
	if err != nil {
		return nil, err
	}
	for i := range args {
		args[i] = b.fold(args[i])
	}
	out := c.aggs.addGrouping(args, e.Pos)
	b.places[out] = e.Pos
	return out, nil
}

func (a *aggregates) addGrouping(args []expr.Expr, p sqlparse.Pos) expr.Expr {
	a.groupings = append(a.groupings, &grouping{args: args, pos: p})
	name := "GROUPING(" + logical.FormatAll(args) + ")"
	return &expr.Column{Index: groupingBase + len(a.groupings) - 1, Name: name, Typ: schema.TypeInt64}
}

// checkGroupings finds the keys that GROUPING asks about.
func (s *selection) checkGroupings() error {
	for _, g := range s.aggs.groupings {
		g.keys = nil
		for _, a := range g.args {
			k := slices.IndexFunc(s.keys, func(k expr.Expr) bool { return expr.Equal(k, a) })
			if k < 0 {
				return s.errorf(g.pos, errs.Meaning, "not-grouped", 3602, "GROUPING asks about %s, which is not in GROUP BY", expr.Format(a))
			}
			g.keys = append(g.keys, k)
		}
	}
	return nil
}

// groupingOf is GROUPING over the output of the Aggregate.
func (s *selection) groupingOf(i int) expr.Expr {
	if s.sets == nil {
		return integer(0)
	}
	bits := make([]int64, len(s.sets))
	for _, k := range s.aggs.groupings[i].keys {
		for n, set := range s.sets {
			if bits[n] <<= 1; !slices.Contains(set, k) {
				bits[n]++
			}
		}
	}
	out := &expr.Case{Else: integer(bits[0]), Typ: schema.TypeInt64}
	at := &expr.Column{Index: len(s.keys), Name: logical.SetColumn, Typ: schema.TypeInt64}
	for n, b := range bits {
		if b == bits[0] {
			continue
		}
		out.Whens = append(out.Whens, &expr.Call{Name: "=", Operands: []expr.Expr{at, integer(int64(n))}, Typ: schema.TypeBoolean})
		out.Thens = append(out.Thens, integer(b))
	}
	if len(out.Whens) == 0 {
		return out.Else
	}
	return out
}
