package access

import "github.com/assaydb/assay/storage/schema"

// NewColumnMask names the masks on the columns that a hospital's file has added to a table with rules.
const NewColumnMask = "new_column"

// MaskNewColumn hides a column that is about to be added from all but the table's managers and hospitals. It needs no
// right, since it only restricts.
func (e *Edit) MaskNewColumn(t *schema.Table, c schema.Column) {
	m := &Mask{
		Name: NewColumnMask, Table: Ref{t.ID, t.Name}, Column: Ref{c.ID, c.Name},
		Masking: Masking{Method: MaskNull}, Audience: Audience{To: []string{Public}, Except: []string{Hospital}},
	}
	e.policy.masks.set(m.key(), m)
}

// awaitsColumn reports whether m is such a mask, and a definition is from before its column.
func (m *Mask) awaitsColumn(t *schema.Table) bool {
	return m.Name == NewColumnMask && m.Table.ID == t.ID && m.Column.ID >= t.NextColumn && t.Column(m.Column.Name) < 0
}
