package bind

import (
	"cmp"
	"maps"
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
)

// cteBinder tracks the common table expressions in scope and binds references to them.
type cteBinder struct {
	*statement
	visible      map[string]cteDefinition       // by lower-case name
	materialized map[*sqlparse.CTE]logical.Node // rows of the recursive CTEs that have run
}

// declareCTEs brings the CTEs of a WITH clause into scope until the returned function is called.
func (b *cteBinder) declareCTEs(list []sqlparse.CTE) (restore func()) {
	saved := b.visible
	for i := range list {
		next := make(map[string]cteDefinition, len(b.visible)+1)
		maps.Copy(next, b.visible)
		next[strings.ToLower(list[i].Name)] = cteDefinition{CTE: &list[i], visible: b.visible, outer: b.names.outer}
		b.visible = next
	}
	return func() { b.visible = saved }
}

// bindCTE binds a reference to a CTE. Each reference binds the query again; the optimizer's share rule finds the common
// subplans.
func (b *cteBinder) bindCTE(c cteDefinition, t *sqlparse.TableName) (logical.Node, *scope, error) {
	saved, outer := b.visible, b.names.outer
	b.visible, b.names.outer = c.visible, c.outer
	defer func() { b.visible, b.names.outer = saved, outer }()

	alias := cmp.Or(t.Alias, t.Name)
	if c.working != nil || c.Recursive {
		n, err := b.bindRecursive(c)
		if err != nil {
			return nil, nil, err
		}
		if n != nil {
			s, err := b.derivedScope(n, alias, c.Columns, t.Pos)
			return n, s, err
		}
		b.visible, b.names.outer = c.visible, c.outer
	}
	return b.bindDerived(c.Query, alias, c.Columns, t.Pos)
}
