package bind

import (
	"slices"

	"github.com/assaydb/assay/planner/bind/reported"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Destination is the table that a statement writes. Binding appends the companions that the values need, without IDs.
type Destination struct {
	Table   *schema.Table
	Columns []int // the ordinal of each value that the statement gives
	MayAdd  bool  // whether the table may gain companions

	exists bool // the statement does not define the table, so ALTER TABLE can give it a companion
}

// NewDestination returns a Destination with a copy of t. As in a load, the table's policy decides on new companions.
func NewDestination(t *schema.Table) *Destination {
	next := *t
	next.Columns = slices.Clip(t.Columns)
	return &Destination{Table: &next, MayAdd: t.EffectivePolicy().Columns == schema.ColumnsAdd, exists: true}
}

// follower returns the ordinal of a column's companion, or -1 if it has none or the statement assigns it itself.
func (d *Destination) follower(column int, role schema.Role) int {
	at := d.Table.Companion(column, role)
	if at >= 0 && slices.Contains(d.Columns, at) {
		return -1
	}
	return at
}

func (d *Destination) target(column int) reported.Target {
	return reported.Target{
		Type:       d.Table.Columns[column].Type,
		Comparator: d.follower(column, schema.ComparatorRole) >= 0,
		Text:       d.follower(column, schema.TextRole) >= 0,
	}
}

func (d *Destination) add(column int, role schema.Role) {
	t := d.Table
	name := role.Name(t.Columns[column].Name)
	if d.MayAdd && t.Column(name) < 0 && len(name) <= schema.MaxNameBytes && len(t.Columns) < schema.MaxColumns {
		t.Columns = append(t.Columns, schema.Column{Name: name, Type: schema.TypeVarchar})
	}
}

// addForConstant makes room for '<0.5' or 'pending'. In a column that was clean so far, a word is probably a mistake.
func (d *Destination) addForConstant(column int, value expr.Expr, env *expr.Env) {
	switch typ := d.Table.Columns[column].Type; {
	case isTextChoice(value):
		for _, branch := range value.Args() {
			d.addForConstant(column, branch, env)
		}
	case typ.IsNumeric() && reported.IsLimit(value):
		d.add(column, schema.ComparatorRole)
	case reported.IsWord(value, typ, env) && d.Table.Companion(column, schema.ComparatorRole) >= 0:
		d.add(column, schema.TextRole)
	}
}

// checkLimit refuses a constant limit whose sign would have no place.
func (d *Destination) checkLimit(column int, value expr.Expr) error {
	c := d.Table.Columns[column]
	if !c.Type.IsNumeric() || !reported.IsLimit(value) || d.Table.Companion(column, schema.ComparatorRole) >= 0 {
		return nil
	}
	return d.errNoCompanion(c, schema.ComparatorRole)
}

// split divides a value among a column and its companions, and returns the parts with their ordinals in the table.
func (d *Destination) split(column int, value expr.Expr) (parts []expr.Expr, columns []int, err error) {
	target := d.target(column)
	part, err := target.Value(value)
	parts, columns = []expr.Expr{part}, []int{column}
	for _, role := range schema.Roles() {
		if at := d.follower(column, role); at >= 0 && err == nil {
			part, err = target.Companion(value, role, nil)
			parts, columns = append(parts, part), append(columns, at)
		}
	}
	return parts, columns, err
}

func (d *Destination) assigns(column string) bool {
	return slices.Contains(d.Columns, d.Table.Column(column))
}

// withCompanions appends the companions of the values to rows, and returns the table's ordinal for each column.
func (st *statement) withCompanions(rows logical.Node, d *Destination) (_ logical.Node, columns []int, err error) {
	if st.totals.markers || st.totals.companions {
		if rows, err = st.resolveMarkers(rows); err != nil {
			return nil, nil, err
		}
	}
	if err := st.addCompanions(rows, d); err != nil {
		return nil, nil, err
	}
	st.guardResults(rows, d)

	columns = slices.Clone(d.Columns)
	if slices.ContainsFunc(d.Table.Columns, d.Table.IsCompanion) {
		out := logical.Identity(rows)
		if top, ok := rows.(*logical.Project); ok && slices.ContainsFunc(top.Exprs, isTextChoice) {
			out.Input, out.Exprs = top.Input, slices.Clone(top.Exprs)
		}
		for i, column := range d.Columns {
			parts, at, err := d.split(column, out.Exprs[i])
			if err != nil {
				return nil, nil, err
			}
			out.Exprs[i] = parts[0]
			for k := 1; k < len(parts); k++ {
				out.AddColumn(parts[k], d.Table.Columns[at[k]].Name)
			}
			columns = append(columns, at[1:]...)
		}
		rows, st.totals.markers = out, true
	}
	rows, err = st.resolveCompanions(rows, reported.Stored)
	return rows, columns, err
}

// isTextChoice reports whether e may mix columns with limits, as IF(low, '<0.5', crp) does. It is split by branch.
func isTextChoice(e expr.Expr) bool {
	_, ok := e.(*expr.Case)
	return ok && e.Type().IsText()
}

func (st *statement) addCompanions(rows logical.Node, d *Destination) error {
	for i, column := range d.Columns {
		if !d.Table.Columns[column].Type.TakesCompanions() {
			continue
		}
		if p, ok := rows.(*logical.Project); ok {
			d.addForConstant(column, p.Exprs[i], st.env)
			if err := d.checkLimit(column, p.Exprs[i]); err != nil {
				return st.report.Locate(err, sqlparse.Pos{})
			}
		}
		for _, role := range schema.Roles() {
			if d.MayAdd && st.totals.companions && reported.Has(rows, i, role, st.companions) {
				d.add(column, role)
			}
		}
	}
	return nil
}

// assignedPart is the syntax for the part of an UPDATE's value that goes into one column.
type assignedPart struct {
	sqlparse.Expr
	target   reported.Target
	role     schema.Role   // empty for the base column
	fallback sqlparse.Expr // see reported.Target.Companion; may be nil

	duration *schema.Column // the column, if it holds one
}

// Assignments returns the new value of each column that an UPDATE changes, by ordinal. values parallels d.Columns, and
// old refers to a column's present value.
func (d *Destination) Assignments(values []sqlparse.Expr, old func(column int) sqlparse.Expr) map[int]sqlparse.Expr {
	out := map[int]sqlparse.Expr{}
	for i, column := range d.Columns {
		out[column] = values[i]
		if c := d.Table.Columns[column]; c.Duration != "" {
			out[column] = &assignedPart{Expr: values[i], duration: &c}
		}
		read, _ := sqlparse.References(values[i])
		readsItself := slices.ContainsFunc(read, func(c *sqlparse.Column) bool {
			return d.Table.Column(c.Name) == column
		})

		for _, role := range schema.Roles() {
			at := d.follower(column, role)
			if at < 0 {
				continue
			}
			part := &assignedPart{Expr: values[i], target: d.target(column), role: role}
			if readsItself { // SET crp = crp * factor must not turn limits into measurements
				part.fallback = old(at)
			}
			out[at] = part
			out[column] = &assignedPart{Expr: values[i], target: part.target}
		}
	}
	return out
}

func (b *exprBinder) bindAssignedPart(c clause, e *assignedPart) (expr.Expr, error) {
	value, err := b.bindExpr(c, e.Expr)
	if err != nil {
		return nil, err
	}
	if e.duration != nil {
		return b.convert(value, e.duration)
	}
	if e.role == "" {
		return e.target.Value(value)
	}

	var fallback expr.Expr
	if e.fallback != nil {
		if fallback, err = b.bindExpr(c, e.fallback); err != nil {
			return nil, err
		}
	}
	b.totals.markers = true
	return e.target.Companion(value, e.role, fallback)
}
