package bind

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Tables is the part of a catalog snapshot that the binder reads.
type Tables interface {
	Table(name string) (*schema.Table, bool)
	Tables() []*schema.Table
	View(name string) (*schema.Table, bool)
	Views() []*schema.Table
}

// Past returns an earlier snapshot and its catalog index.
type Past func(AsOf) (Tables, uint64, error)

// AsOf names a past version of the tables.
type AsOf struct {
	Value  int64 // a catalog index or, if ByTime is set, Unix microseconds
	ByTime bool
	InView bool // the author of a view chose it, not the reader
}

// catalog applies the access policy to a snapshot on behalf of one principal.
type catalog struct {
	snapshot Tables
	policy   Policy
	onTable  func(*schema.Table, Access) // may be nil
	past     Past
	version  uint64 // catalog index of snapshot under AS OF, otherwise 0
	auditor  bool
	denied   bool // a lookup found a table that the principal may not see
}

// visibleTables lists the tables that the principal may see, sorted by name.
func (cat *catalog) visibleTables() []*schema.Table {
	var out []*schema.Table
	for _, t := range cat.snapshot.Tables() {
		if cat.policy.Access(t).Visible {
			out = append(out, t)
		}
	}
	slices.SortFunc(out, func(x, y *schema.Table) int { return strings.Compare(x.Name, y.Name) })
	return out
}

// isSystemTable reports whether a name refers to a system table that no user table or view shadows.
func (cat *catalog) isSystemTable(name string) bool {
	_, table := cat.snapshot.Table(name)
	_, view := cat.snapshot.View(name)
	return !table && !view && system.Columns(name) != nil
}

func (cat *catalog) readsAnyTable() bool {
	return slices.ContainsFunc(cat.snapshot.Tables(), func(t *schema.Table) bool {
		a := cat.policy.Access(t)
		return a.Visible && a.Refusal == nil
	})
}

// newScan builds a scan with the policy's row filter and projects the column masks over it. A predicate on a masked
// column is therefore pushed down as a predicate on the mask. Hidden columns become NULL but stay in scope, so that
// their names are refused instead of resolving to a column of an outer query.
func (cat *catalog) newScan(t *schema.Table, a Access, alias string) (logical.Node, *scope, error) {
	s := &logical.Scan{Table: t, Alias: alias, RowFilter: a.RowFilter, Version: cat.version}
	sc := &scope{}
	for _, c := range t.Columns {
		sc.addColumn(alias, c.Name, c.Type, false)
		s.Columns = append(s.Columns, c.ID)
	}

	for _, c := range schema.VirtualColumns() {
		sc.addColumn(alias, c.Name, c.Type, true)
		s.Columns = append(s.Columns, c.ID)
	}

	s.Output = len(s.Columns)
	if len(a.Masks)+len(a.Hidden) == 0 {
		return s, sc, nil
	}

	p := logical.Identity(s)
	for i, id := range s.Columns {
		if a.Hidden[id] {
			p.Exprs[i], p.Names[i] = &expr.Literal{Value: schema.NullValue(sc.cols[i].typ)}, "NULL"
			sc.cols[i].denied = true
		} else if m, ok := a.Masks[id]; ok {
			p.Exprs[i] = m
			sc.cols[i].typ, sc.cols[i].mask = m.Type(), a.MaskNames[id]
		}
	}
	return p, sc, nil
}
