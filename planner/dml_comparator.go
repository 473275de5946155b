package planner

import (
	"slices"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// comparatorSigns are the texts that a statement may assign to a comparator. With any other, the result would be
// neither a measurement nor a limit.
var comparatorSigns = []string{"<", "<=", ">", ">=", "=", ""}

func isComparator(t *schema.Table, column int) bool {
	base, role := t.Base(t.Columns[column])
	return base >= 0 && role == schema.ComparatorRole
}

func (d *dmlHandler) errComparator(c schema.Column, p sqlparse.Pos) error {
	base, _ := schema.SplitCompanionName(c.Name)
	return d.exec.errorf(p, errs.Meaning, "bad-comparator", 1366,
		"column %q holds the sign of a limit: '<', '<=', '>', '>=' or NULL", c.Name).
		WithHint("or assign the whole result to column %q, such as '<0.5' or 'pending'", base)
}

// checkSigns checks the rows of an INSERT, which have the table's layout. rows may be nil.
func (d *dmlHandler) checkSigns(rows *batch.Batch, t *schema.Table, p sqlparse.Pos) error {
	for i, c := range t.Columns {
		if rows == nil || !isComparator(t, i) {
			continue
		}
		signs := (&batch.Batch{Len: rows.Len, Sel: rows.Sel, Cols: rows.Cols[i : i+1]}).Compact()
		for row := range signs.Len {
			if v := signs.Cols[0].Value(row); !v.Null && !slices.Contains(comparatorSigns, v.S) {
				return d.errComparator(c, p)
			}
		}
	}
	return nil
}

// checkSigns looks for a row to whose comparator an UPDATE would assign something else. The other rows of a delivery
// are not checked, so that what an earlier release stored can be mended bit by bit.
func (m *mutation) checkSigns() error {
	for _, set := range m.set {
		column, p := m.table.Column(set.Name.Name), set.Pos
		if set.Value == nil || !isComparator(m.table, column) {
			continue
		}

		text := &sqlparse.Cast{Pos: p, Operand: set.Value, Type: schema.TypeVarchar.String()}
		invalid := &sqlparse.In{Pos: p, Operand: text, Negate: true}
		for _, sign := range comparatorSigns {
			invalid.List = append(invalid.List, &sqlparse.Literal{Pos: p, Kind: sqlparse.StringLiteral, Text: sign})
		}

		probe := *m
		probe.where = &sqlparse.Case{Pos: p, Whens: []sqlparse.Expr{m.matchExpr()}, Thens: []sqlparse.Expr{invalid}}
		if found, _, err := probe.findAffected(); err != nil {
			return err
		} else if len(found) > 0 {
			return m.dml.errComparator(m.table.Columns[column], p)
		}
	}
	return nil
}
