package bind

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Limits of a recursive common table expression.
const (
	MaxRecursion      = 10_000    // rounds
	MaxRecursionBytes = 128 << 20 // of all its rows in memory
)

// Runner runs a plan while another is being made, and returns its rows.
type Runner func(logical.Node) ([][]schema.Value, error)

// recursion is a common table expression that reads itself. It is run when it is bound: each round reads the rows that the one before gave,
// so that every round is planned for these rows, and the rest of the statement sees constants.
type recursion struct {
	columns []batch.Field
	rows    [][]schema.Value // of the last round
}

// errReadsItself says that a query of a recursive expression is one of the recursive part.
var errReadsItself = errors.New("the query reads the expression that it belongs to")

// recursive binds a use of an expression that may read itself; nil when it does not.
func (b *Binder) recursive(c common) (logical.Node, error) {
	switch r := c.rounds; {
	case r == nil:
		return b.recurse(c)
	case r.columns == nil:
		return nil, errReadsItself
	default:
		return constantRows(r.columns, r.rows), nil
	}
}

// recurse binds a use of a recursive common table expression; nil when it does not read itself after all.
func (b *Binder) recurse(c common) (logical.Node, error) {
	if n := b.recursed[c.CTE]; n != nil || !mentions(reflect.ValueOf(c.Query), c.Name) {
		return n, nil
	}
	r := &recursion{}
	reach := map[string]common{}
	for name, o := range c.reach {
		reach[name] = o
	}
	reach[strings.ToLower(c.Name)] = common{CTE: c.CTE, reach: c.reach, around: c.around, rounds: r}
	b.ctes = reach
	op, ok := c.Query.(*sqlparse.SetOperation)
	if !ok || op.Kind != sqlparse.Union {
		_, err := b.query(c.Query)
		if errors.Is(err, errReadsItself) {
			return nil, b.misRecursion(c, "it must be a UNION of a query that begins and one that goes on")
		}
		return nil, nil
	}
	seed, steps, err := b.parts(op)
	if err != nil || len(steps) == 0 {
		return nil, err
	}
	if seed == nil {
		return nil, b.misRecursion(c, "its first query must not read it")
	}
	if len(op.OrderBy) > 0 || op.Limit != nil {
		return nil, b.misRecursion(c, "ORDER BY and LIMIT belong to the query that reads it")
	}
	n, err := b.rounds(c, r, op, seed, steps)
	if err == nil {
		b.recursed[c.CTE] = n
	}
	return n, err
}

func (b *Binder) misRecursion(c common, what string) error {
	return b.errorf(c.Pos, errs.Meaning, "bad-recursion", 3574, "the recursive expression %q cannot be run: %s", c.Name, what).
		WithHint("write WITH RECURSIVE %s AS (SELECT ... UNION ALL SELECT ... FROM %s WHERE ...) SELECT ...", c.Name, c.Name)
}

// parts divides a chain of UNION into the queries that begin, as one plan, and those that read the expression itself.
func (b *Binder) parts(op *sqlparse.SetOperation) (logical.Node, []sqlparse.Query, error) {
	var branches []sqlparse.Query
	var list func(q sqlparse.Query)
	list = func(q sqlparse.Query) {
		if u, ok := q.(*sqlparse.SetOperation); ok && u.Kind == sqlparse.Union && len(u.With) == 0 && len(u.OrderBy) == 0 && u.Limit == nil {
			list(u.Left)
			list(u.Right)
			return
		}
		branches = append(branches, q)
	}
	list(op.Left)
	list(op.Right)
	var seed logical.Node
	var steps []sqlparse.Query
	for _, q := range branches {
		n, err := b.query(q)
		switch {
		case errors.Is(err, errReadsItself):
			steps = append(steps, q)
			continue
		case err != nil:
			return nil, nil, err
		case seed == nil:
			seed = n
			continue
		}
		if seed, err = b.union(seed, n, op.Pos); err != nil {
			return nil, nil, err
		}
	}
	return seed, steps, nil
}

// rounds runs the beginning, and then the rest until it gives no more rows. The beginning decides the types.
func (b *Binder) rounds(c common, r *recursion, op *sqlparse.SetOperation, seed logical.Node, steps []sqlparse.Query) (logical.Node, error) {
	if readsAround(seed) {
		return nil, b.misRecursion(c, "it reads the query around it")
	}
	if op.Distinct && len(quotientColumns(seed)) > 0 { // a converging series repeats a row, and so ends, only if rounded
		b.warnOnce(op.Pos, "may-round", fmt.Sprintf("the quotients of %q keep only the digits that they show; "+
			"with UNION ALL they stay exact", c.Name))
		seed = lowerQuotients(seed)
	}
	r.columns = slices.Clone(seed.Fields())
	for i := range c.Columns {
		if i < len(r.columns) {
			r.columns[i].Name = c.Columns[i]
		}
	}
	if b.Run == nil {
		_, err := b.round(c, r, steps, op)
		return constantRows(r.columns, nil), err
	}
	all := &gathered{distinct: op.Distinct, seen: map[string]bool{}}
	next, err := b.Run(asFractions(seed))
	for round := 0; err == nil; round++ {
		if r.rows, err = all.add(next); err != nil || len(r.rows) == 0 {
			break
		}
		if round >= MaxRecursion {
			return nil, b.errorf(c.Pos, errs.Limit, "recursion-limit-exceeded", 3636, "the recursive expression %q still gives rows after %d rounds (max_recursion)", c.Name, MaxRecursion).
				WithHint("add a condition that ends it, or write UNION DISTINCT when it goes in circles")
		}
		var step logical.Node
		if step, err = b.round(c, r, steps, op); err == nil && readsAround(step) {
			err = b.misRecursion(c, "it reads the query around it")
		}
		if err == nil {
			next, err = b.Run(asFractions(step))
		}
	}
	return constantRows(r.columns, all.rows), b.at(err, c.Pos)
}

// mentions reports whether a table of this name is anywhere in a statement's tree.
func mentions(v reflect.Value, name string) bool {
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		if t, ok := v.Interface().(*sqlparse.TableName); ok && t != nil {
			return t.Database == "" && strings.EqualFold(t.Name, name)
		}
		return !v.IsNil() && mentions(v.Elem(), name)
	case reflect.Slice:
		for i := range v.Len() {
			if mentions(v.Index(i), name) {
				return true
			}
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if mentions(v.Field(i), name) {
				return true
			}
		}
	}
	return false
}

// readsAround reports whether a tree reads a query around it.
func readsAround(n logical.Node) bool {
	for _, e := range expressions(n) {
		if cols := expr.Columns(e); len(cols) > 0 && cols[len(cols)-1] >= parameterBase {
			return true
		}
	}
	return slices.ContainsFunc(n.Inputs(), readsAround)
}

// round binds the recursive queries over the rows of the last round.
func (b *Binder) round(c common, r *recursion, steps []sqlparse.Query, op *sqlparse.SetOperation) (logical.Node, error) {
	all := &logical.Union{}
	for _, q := range steps {
		n, err := b.query(q)
		if err != nil {
			return nil, err
		}
		p := logical.Identity(n)
		if len(p.Exprs) != len(r.columns) {
			return nil, b.errorf(op.Pos, errs.Meaning, "column-count", 1222, "the queries of %q give %d and %d columns", c.Name, len(r.columns), len(p.Exprs))
		}
		for i, f := range r.columns {
			if losesDecimals(p.Exprs[i].Type(), f.Type) {
				b.warnOnce(op.Pos, "may-round", fmt.Sprintf("column %q of %q is rounded to %s in every round, "+
					"the type that the first query gives it; CAST it there to keep more digits", f.Name, c.Name, f.Type))
			}
			if p.Exprs[i], err = expr.NewCast(p.Exprs[i], f.Type, false); err != nil {
				return nil, b.at(fmt.Errorf("column %q of %q: %w", f.Name, c.Name, err), op.Pos)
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
	return to.IsExact() && (from.Kind == schema.Double || !to.Unrounded && (from.Unrounded || from.Scale > to.Scale))
}

// gathered is the rows of all rounds.
type gathered struct {
	rows     [][]schema.Value
	distinct bool
	seen     map[string]bool
	bytes    int
}

// add takes the rows of a round and returns those that are new.
func (g *gathered) add(rows [][]schema.Value) ([][]schema.Value, error) {
	var fresh [][]schema.Value
	for _, row := range rows {
		if g.distinct {
			key := rowKey(row)
			if g.seen[key] {
				continue
			}
			g.seen[key] = true
			g.bytes += len(key)
		}
		g.bytes += rowBytes(row)
		if g.bytes > MaxRecursionBytes {
			return nil, errs.New(errs.Limit, "recursion-limit-exceeded", "the rows of a recursive expression take more than %d MiB", MaxRecursionBytes>>20).
				WithHint("select fewer columns, or end it earlier")
		}
		fresh = append(fresh, row)
	}
	g.rows = append(g.rows, fresh...)
	return fresh, nil
}

// valueBytes is about what a value takes beside its text.
const valueBytes = 80

func rowBytes(row []schema.Value) int {
	n := 24
	for _, v := range row {
		n += valueBytes + len(v.S)
	}
	return n
}

// rowKey is equal for equal rows.
func rowKey(row []schema.Value) string {
	var b strings.Builder
	for _, v := range row {
		s := v.String()
		fmt.Fprintf(&b, "%t%d:%s", v.Null, len(s), s)
	}
	return b.String()
}
