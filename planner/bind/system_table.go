package bind

import (
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/storage/schema"
)

// systemTable binds a system table. Its rows come later, when it is known which are wanted.
func (b *Binder) systemTable(t *sqlparse.TableName, alias string) (logical.Node, *scope, error) {
	v := &logical.Values{Columns: system.Columns(t.Name), Source: strings.ToLower(t.Name)}
	s := &scope{}
	for _, f := range v.Columns {
		s.add(alias, f.Name, f.Type, false)
	}
	return v, s, nil
}

// IsSystem reports whether a name means a system table: one that no table or view of one's own has.
func (b *Binder) IsSystem(name string) bool {
	_, table := b.Tables.Table(name)
	_, view := b.Tables.View(name)
	return !table && !view && system.Columns(name) != nil
}

// Open lists the tables of which the principal may see every row and column as it is: the rejects of no other are shown, since a
// rejected record can hold anything.
func (b *Binder) Open() []*schema.Table {
	var out []*schema.Table
	for _, t := range b.Visible() {
		if a, err := b.policy().Access(b.Principal, t); err == nil && a.RowFilter == nil && len(a.Masks) == 0 {
			out = append(out, t)
		}
	}
	return out
}
