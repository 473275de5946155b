package planner

import (
	"slices"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// comparatorSigns are the texts that have a meaning in a comparator. With any other, the result is neither a
// measurement nor a limit. Earlier releases stored any text, so queries may still meet some.
var comparatorSigns = []string{"<", "<=", ">", ">=", "=", ""}

func isComparator(t *schema.Table, column int) bool {
	base, role := t.Base(t.Columns[column])
	return base >= 0 && role == schema.ComparatorRole
}

// errUnknownSign does not quote the text, which may come from cells that the user cannot read.
func errUnknownSign(c *schema.Column) error {
	base, _ := schema.SplitCompanionName(c.Name)
	return errs.New(errs.Meaning, "bad-comparator", "column %q takes only comparison signs", c.Name).
		WithHint("write '<', '<=', '>', '>=' or NULL, or assign the whole result to column %q, such as '<0.5'", base)
}

// findUnknownSign returns a comparator with other text in the rows of an INSERT, or nil. rows may be nil.
func findUnknownSign(rows *batch.Batch, t *schema.Table) *schema.Column {
	for i := range t.Columns {
		if rows == nil || !isComparator(t, i) {
			continue
		}
		signs := (&batch.Batch{Len: rows.Len, Sel: rows.Sel, Cols: rows.Cols[i : i+1]}).Compact()
		for row := range signs.Len {
			if v := signs.Cols[0].Value(row); !v.Null && !slices.Contains(comparatorSigns, v.S) {
				return &t.Columns[i]
			}
		}
	}
	return nil
}

// checkSigns fails if an UPDATE assigns other text to a comparator. The other rows of a delivery are not checked,
// because the statement only copies them.
func (m *mutation) checkSigns() error {
	for _, set := range m.set {
		column := m.table.Column(set.Name.Name)
		if set.Value == nil || !isComparator(m.table, column) {
			continue
		}

		if unknown, err := m.assignsUnknownSign(set.Value, set.Pos); err != nil {
			return err
		} else if unknown {
			return m.dml.exec.withPosition(errUnknownSign(&m.table.Columns[column]), set.Pos, 0)
		}
	}
	return nil
}

// assignsUnknownSign requires that some row matches. It scans the table only for a computed value.
func (m *mutation) assignsUnknownSign(value sqlparse.Expr, p sqlparse.Pos) (bool, error) {
	if l, ok := value.(*sqlparse.Literal); ok {
		return l.Kind != sqlparse.NullLiteral && !slices.Contains(comparatorSigns, l.Text), nil
	}

	text := &sqlparse.Cast{Pos: p, Operand: value, Type: schema.TypeVarchar.String()}
	unknown := &sqlparse.In{Pos: p, Operand: text, Negate: true}
	for _, sign := range comparatorSigns {
		unknown.List = append(unknown.List, &sqlparse.Literal{Pos: p, Kind: sqlparse.StringLiteral, Text: sign})
	}

	probe := *m
	probe.where = &sqlparse.Case{Pos: p, Whens: []sqlparse.Expr{m.matchExpr()}, Thens: []sqlparse.Expr{unknown}}
	found, _, err := probe.findAffected()
	return len(found) > 0, err
}
