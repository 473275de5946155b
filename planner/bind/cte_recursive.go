package bind

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/bind/quotient"
	"github.com/assaydb/assay/planner/bind/reported"
	"github.com/assaydb/assay/planner/decorrelate"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Limits of a recursive common table expression.
const (
	maxRecursion      = 100_000   // iterations
	maxRecursionBytes = 128 << 20 // memory for all rows
)

// errSelfReference signals that a branch references its own CTE, and so is a recursive term rather than an anchor.
var errSelfReference = errors.New("the query references its own common table expression")

// bindRecursive binds a reference to a CTE of WITH RECURSIVE. It returns nil if the CTE is not actually recursive.
func (b *cteBinder) bindRecursive(c cteDefinition) (logical.Node, error) {
	switch r := c.working; {
	case r == nil:
		return b.materialize(c)
	case r.columns == nil:
		return nil, errSelfReference
	case r.unknown:
		return r.marked(unknownRows(r.columns)), nil
	default:
		return r.marked(r.rows.plan()), nil
	}
}

// materialize runs a recursive CTE, once per statement. It returns nil if the CTE does not reference itself.
func (b *cteBinder) materialize(c cteDefinition) (logical.Node, error) {
	if n := b.materialized[c.CTE]; n != nil || !referencesTable(reflect.ValueOf(c.Query), c.Name) {
		return n, nil
	}

	r := &workingTable{}
	b.visible = &cteDefinition{CTE: c.CTE, visible: c.visible, outer: c.outer, working: r}
	op, ok := c.Query.(*sqlparse.SetOperation)
	if !ok || op.Kind != sqlparse.Union {
		_, err := b.bindQuery(c.Query)
		if errors.Is(err, errSelfReference) {
			return nil, b.badRecursion(c, "it must be a UNION of an anchor query and a recursive query")
		}
		return nil, nil
	}

	anchor, steps, err := b.splitUnion(c, op, op.Distinct)
	if err != nil || len(steps) == 0 {
		return nil, err
	}
	if anchor == nil {
		return nil, b.badRecursion(c, "its first query must not reference it")
	}
	if len(op.OrderBy) > 0 || op.Limit != nil {
		return nil, b.badRecursion(c, "ORDER BY and LIMIT belong to the query that reads it")
	}

	n, err := b.iterate(c, r, op, anchor, steps)
	if err == nil {
		b.materialized[c.CTE] = b.totals.collations.setColumns(n, b.totals.collations.plans[anchor])
	}
	return n, err
}

func (b *cteBinder) badRecursion(c cteDefinition, what string) error {
	return b.report.Errorf(c.Pos, errs.Meaning, "bad-recursion", 3574, "the recursive expression %q cannot be run: %s",
		c.Name, what).
		WithHint("write WITH RECURSIVE %s AS (SELECT ... UNION ALL SELECT ... FROM %s WHERE ...) SELECT ...",
			c.Name, c.Name)
}

// splitUnion splits a tree of UNIONs into the plan of the anchors and the unbound recursive terms. distinct says that
// the outermost UNION removes all duplicates. A UNION of anchors alone, or of recursive terms alone, keeps its meaning.
func (b *cteBinder) splitUnion(
	c cteDefinition, op *sqlparse.SetOperation, distinct bool,
) (anchor logical.Node, steps []sqlparse.Query, err error) {
	for _, q := range []sqlparse.Query{op.Left, op.Right} {
		n, more, err := b.splitTerm(c, q, distinct)
		if err == nil && anchor != nil && n != nil {
			n, err = planUnion(b.report, anchor, n, op.Pos)
		}
		if err != nil {
			return nil, nil, err
		}
		anchor, steps = cmp.Or(n, anchor), append(steps, more...)
	}

	switch {
	case !op.Distinct || distinct:
		return anchor, steps, nil
	case len(steps) == 0:
		return &logical.Distinct{Input: anchor}, nil, nil
	case anchor == nil:
		return nil, []sqlparse.Query{op}, nil
	}
	return nil, nil, b.badRecursion(c, "a UNION with a recursive query cannot be followed by UNION ALL")
}

func (b *cteBinder) splitTerm(
	c cteDefinition, q sqlparse.Query, distinct bool,
) (logical.Node, []sqlparse.Query, error) {
	if u, ok := q.(*sqlparse.SetOperation); ok && isPlainUnion(u) {
		return b.splitUnion(c, u, distinct)
	}
	n, err := b.bindQuery(q)
	if errors.Is(err, errSelfReference) {
		return nil, []sqlparse.Query{q}, nil
	}
	return n, nil, err
}

func isPlainUnion(u *sqlparse.SetOperation) bool {
	return u.Kind == sqlparse.Union && len(u.With) == 0 && len(u.OrderBy) == 0 && u.Limit == nil
}

// iterate runs the anchor, then the recursive terms until they return no new rows. The anchor determines the types.
func (b *cteBinder) iterate(
	c cteDefinition, r *workingTable, op *sqlparse.SetOperation, anchor logical.Node, steps []sqlparse.Query,
) (logical.Node, error) {
	if decorrelate.IsCorrelated(anchor) {
		return nil, b.badRecursion(c, "it references the outer query")
	}
	asBound := anchor
	anchor, err := b.resolveUnchecked(anchor)
	if err != nil {
		return nil, err
	}
	if op.Distinct && len(quotient.UnroundedColumns(anchor)) > 0 { // a converging series ends only if it is rounded
		b.report.WarnOnce(op.Pos, "may-round", fmt.Sprintf("the quotients of %q keep only the digits that they show; "+
			"with UNION ALL they stay exact", c.Name))
		anchor = b.quotients.Lower(anchor)
	}

	r.columns = slices.Clone(anchor.Fields())
	for i := range c.Columns {
		if i < len(r.columns) {
			r.columns[i].Name = c.Columns[i]
		}
	}

	r.rows = &rowBuffer{columns: r.columns}
	if b.run == nil {
		r.unknown = true
		return r.rows.plan(), b.checkRecursion(c, r, op, asBound, steps)
	}

	result := &recursionResult{all: rowBuffer{columns: r.columns}, fresh: r.rows}
	if op.Distinct {
		result.seen = map[string]bool{}
	}
	err = b.run(b.quotients.LowerToFractions(anchor), result.add)
	if b.totals.planOnly {
		r.unknown = true
		if err == nil {
			err = b.runRound(c, r, steps, op, result)
		}
		if err == nil {
			err = b.checkRecursion(c, r, op, asBound, steps)
		}
		return unknownRows(r.columns), b.report.Locate(err, c.Pos)
	}

	for round := 0; err == nil && result.fresh.rows > 0; round++ {
		if round >= maxRecursion {
			return nil, b.report.Errorf(c.Pos, errs.Limit, "recursion-limit-exceeded", 3636,
				"the recursive expression %q still returns rows after %d iterations (max_recursion)",
				c.Name, maxRecursion).
				WithHint("add a termination condition, or write UNION DISTINCT if the data has cycles")
		}

		r.rows, result.fresh = result.fresh, &rowBuffer{columns: r.columns}
		err = b.runRound(c, r, steps, op, result)
	}
	if err == nil {
		r.rows = &result.all
		err = b.checkRecursion(c, r, op, asBound, steps)
	}
	return result.all.plan(), b.report.Locate(err, c.Pos)
}

// runRound runs the recursive terms over the working table.
func (b *cteBinder) runRound(
	c cteDefinition, r *workingTable, steps []sqlparse.Query, op *sqlparse.SetOperation, result *recursionResult,
) (err error) {
	defer b.env.Budget().BeginApart().End(&err)

	// Each round binds the terms again. That must neither use up the statement's allowances nor add to its maps.
	saved, derivedTables, positions := *b.totals, b.derivedTables, b.names.positions
	b.totals.scans, b.totals.hashes, b.names.positions = nil, nil, map[expr.Expr]sqlparse.Pos{}
	defer func() {
		b.totals.scans, b.totals.hashes, b.names.positions = saved.scans, saved.hashes, positions
		b.totals.tables, b.derivedTables = saved.tables, derivedTables
	}()

	step, err := b.bindIteration(c, r, steps, op)
	if err != nil {
		return err
	}
	if decorrelate.IsCorrelated(step) {
		return b.badRecursion(c, "it references the outer query")
	}
	if r.readsRowByRow(step) { // checkRecursion checks all rounds at once
		step, err = b.resolveUnchecked(step)
	} else {
		step, err = b.resolveCompanions(step, reported.Iterated)
	}
	if err != nil {
		return err
	}
	return b.run(b.quotients.LowerToFractions(step), result.add)
}

// referencesTable reports whether a syntax tree references the named table.
func referencesTable(v reflect.Value, name string) bool {
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		if t, ok := v.Interface().(*sqlparse.TableName); ok && t != nil {
			return t.Database == "" && strings.EqualFold(t.Name, name)
		}
		return !v.IsNil() && referencesTable(v.Elem(), name)
	case reflect.Slice:
		for i := range v.Len() {
			if referencesTable(v.Index(i), name) {
				return true
			}
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if referencesTable(v.Field(i), name) {
				return true
			}
		}
	}
	return false
}

// bindIteration binds the recursive terms over the working table.
func (b *cteBinder) bindIteration(
	c cteDefinition, r *workingTable, steps []sqlparse.Query, op *sqlparse.SetOperation,
) (logical.Node, error) {
	all := &logical.Union{}
	r.references = nil
	for _, q := range steps {
		n, err := b.bindQuery(q)
		if err != nil {
			return nil, err
		}

		p := logical.Identity(n)
		if len(p.Exprs) != len(r.columns) {
			return nil, b.report.Errorf(op.Pos, errs.Meaning, "column-count", 1222,
				"the queries of %q return different numbers of columns: %d and %d",
				c.Name, len(r.columns), len(p.Exprs))
		}

		for i, f := range r.columns {
			exact := p.Exprs[i]
			p.Exprs[i], err = expr.NewCast(exact, f.Type, false)
			if err == nil && losesDecimals(exact.Type(), f.Type) {
				p.Exprs[i], err = warnIfRounded(exact, p.Exprs[i], fmt.Sprintf("column %q of %q is rounded in every "+
					"iteration to %s, the type that the first query gives it", f.Name, c.Name, f.Type))
			}
			if err != nil {
				return nil, b.report.Locate(fmt.Errorf("column %q of %q: %w", f.Name, c.Name, err), op.Pos)
			}
			p.Names[i] = f.Name
		}
		all.Branches = append(all.Branches, p)
	}

	if len(all.Branches) == 1 {
		return all.Branches[0], nil
	}
	return all, nil
}

func losesDecimals(from, to schema.Type) bool {
	return to.IsExact() && !to.Unrounded && (from.Kind == schema.Double || from.Unrounded || from.Scale > to.Scale)
}
