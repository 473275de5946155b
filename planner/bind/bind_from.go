package bind

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// from binds FROM. Without one there is a single row of no columns.
func (b *Binder) from(list []sqlparse.TableExpr) (logical.Node, *scope, error) {
	if len(list) == 0 {
		return &logical.Values{Rows: [][]schema.Value{{}}}, &scope{}, nil
	}
	n, s, err := b.table(list[0])
	for i, t := range list[1:] {
		if err != nil {
			return nil, nil, err
		}
		if d, ok := t.(*sqlparse.DerivedTable); ok && d.Lateral {
			n, s, err = b.lateral(n, s, &sqlparse.Join{Pos: d.Pos}, d)
			continue
		}
		var right logical.Node
		var rs *scope
		if right, rs, err = b.table(t); err == nil {
			n, s, err = b.cross(n, s, right, rs, t.Position())
		} else if joined := lateralOver(list[:i+1], t, false); joined != nil && isUnknownName(err) {
			n, s, err = b.table(joined)
		}
	}
	return n, s, err
}

// lateralOver turns a, b JOIN LATERAL (...) into (a CROSS JOIN b) JOIN LATERAL (...), so that the query can read a.
// It returns nil when t has no LATERAL or the two forms differ.
func lateralOver(before []sqlparse.TableExpr, t sqlparse.TableExpr, lateral bool) sqlparse.TableExpr {
	isLateral := func(t sqlparse.TableExpr) bool {
		d, ok := t.(*sqlparse.DerivedTable)
		return ok && d.Lateral
	}
	j, ok := t.(*sqlparse.Join)
	if !ok || j.Kind > sqlparse.LeftJoin || j.Natural || len(j.Using) > 0 {
		if !lateral && !isLateral(t) {
			return nil
		}
		return sqlparse.CrossJoin(append(slices.Clone(before), t))
	}
	out := *j
	if out.Left = lateralOver(before, j.Left, lateral || isLateral(j.Right)); out.Left == nil {
		return nil
	}
	return &out
}

func (b *Binder) table(t sqlparse.TableExpr) (logical.Node, *scope, error) {
	switch t := t.(type) {
	case *sqlparse.TableName:
		if c, ok := b.ctes[strings.ToLower(t.Name)]; ok && t.Database == "" && t.Sample == nil && t.AsOf == nil {
			return b.common(c, t)
		}
		return b.relation(t)
	case *sqlparse.DerivedTable:
		return b.derived(t.Query, t.Alias, t.Columns, t.Pos)
	case *sqlparse.Join:
		return b.join(t)
	case *sqlparse.Pivot:
		return b.pivot(t)
	}
	return nil, nil, fmt.Errorf("BUG: no binding for %T", t)
}

// maxDerived bounds the depth of queries in FROM, common table expressions included.
const maxDerived = 50

// maxQueries bounds how many queries in FROM there are in all: each use of a common table expression binds it anew, and expressions that
// use others twice would double at each step.
const maxQueries = 2000

// derived binds a query in FROM: its output columns become a scope.
func (b *Binder) derived(q sqlparse.Query, alias string, columns []string, p sqlparse.Pos) (logical.Node, *scope, error) {
	if b.depth++; b.depth > maxDerived {
		return nil, nil, b.errorf(p, errs.TooLarge, "too-deep", 3064, "more than %d queries in FROM lie within each other", maxDerived)
	}
	if b.queries++; b.queries > maxQueries {
		return nil, nil, b.errorf(p, errs.TooLarge, "too-many-queries-in-from", 3064, "the statement comes to more than %d queries in FROM, each use of a common table expression counted", maxQueries)
	}
	n, err := b.query(q)
	b.depth--
	if err != nil {
		return nil, nil, err
	}
	s, err := b.derivedScope(n, alias, columns, p)
	return n, s, err
}

// derivedScope gives the columns of a query in FROM their names.
func (b *Binder) derivedScope(n logical.Node, alias string, columns []string, p sqlparse.Pos) (*scope, error) {
	fields := n.Fields()
	if len(columns) > 0 && len(columns) != len(fields) {
		return nil, b.errorf(p, errs.Meaning, "column-count", 1353, "%q names %d columns and its query gives %d", alias, len(columns), len(fields))
	}
	s := &scope{}
	for i, f := range fields {
		name := f.Name
		if len(columns) > 0 {
			name = columns[i]
		}
		s.add(alias, name, f.Type, false)
	}
	return s, nil
}

// common is a common table expression and those that its query may use.
type common struct {
	*sqlparse.CTE
	reach  map[string]common
	around *enclosing
	rounds *recursion // it is being run, and this is a use of it by itself
}

// common binds a use of a common table expression. Each use binds the query anew.
func (b *Binder) common(c common, t *sqlparse.TableName) (logical.Node, *scope, error) {
	saved, around := b.ctes, b.around
	b.ctes, b.around = c.reach, c.around
	defer func() { b.ctes, b.around = saved, around }()
	alias := t.Alias
	if alias == "" {
		alias = t.Name
	}
	if c.rounds != nil || c.Recursive {
		n, err := b.recursive(c)
		if err != nil {
			return nil, nil, err
		}
		if n != nil {
			s, err := b.derivedScope(n, alias, c.Columns, t.Pos)
			return n, s, err
		}
		b.ctes, b.around = c.reach, c.around
	}
	return b.derived(c.Query, alias, c.Columns, t.Pos)
}

// with puts common table expressions in reach and returns what takes them out again.
func (b *Binder) with(list []sqlparse.CTE) (func(), error) {
	saved := b.ctes
	for i := range list {
		next := make(map[string]common, len(b.ctes)+1)
		maps.Copy(next, b.ctes)
		next[strings.ToLower(list[i].Name)] = common{CTE: &list[i], reach: b.ctes, around: b.around}
		b.ctes = next
	}
	return func() { b.ctes = saved }, nil
}
