package planner

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// DELETE and UPDATE run as queries on the statement's snapshot. The first counts the matching rows per delivery. Each affected delivery is then rewritten from a second query. For UPDATE t SET x = 0 WHERE c, that is:
//
//	SELECT CASE WHEN c IS TRUE THEN 0 ELSE x END, ... FROM t WHERE <this delivery>

// Alteration describes a DELETE or UPDATE as a set of rewritten deliveries.
type Alteration struct {
	Table *schema.Table
	Kind  string // "delete" or "update"
	Rows  int64  // deleted or updated
	Parts []AlteredPart
	Statement
}

// AlteredPart is the new content of one delivery.
type AlteredPart struct {
	Delivery schema.ID
	Deleted  int64 // number of rows deleted

	// Open streams the delivery's new rows, in any order, with the table's columns.
	Open func(context.Context) (rows func(context.Context) (*batch.Batch, error), end func() error, err error)
}

// mutation is one DELETE or UPDATE in progress.
type mutation struct {
	*execution
	table *schema.Table
	name  sqlparse.TableName
	kind  string
	where sqlparse.Expr
	set   []sqlparse.Assignment
}

func (s *execution) deleteRows(n *sqlparse.Delete) (*Result, error) {
	return s.mutate(&mutation{execution: s, kind: "delete", where: n.Where, name: sqlparse.TableName{Pos: n.Pos, Name: n.Table, Alias: n.Alias}})
}

func (s *execution) updateRows(n *sqlparse.Update) (*Result, error) {
	return s.mutate(&mutation{execution: s, kind: "update", where: n.Where, set: n.Set, name: sqlparse.TableName{Pos: n.Pos, Name: n.Table, Alias: n.Alias}})
}

func (s *execution) mutate(a *mutation) (*Result, error) {
	t, access, err := s.writableTable(a.name.Name, a.name.Pos)
	if err != nil {
		return nil, err
	}
	if access.RowFilter != nil || len(access.Masks) > 0 {
		return nil, s.errorf(a.name.Pos, errs.Denied, "partly-visible", 1142, "you see only a part of table %q: deliveries are rewritten whole, so you cannot change its rows", t.Name)
	}
	a.table = t
	info := s.statementInfo()
	if done, err := s.writer.Changed(&info); err != nil {
		return nil, err
	} else if done != nil {
		return s.changeResult(done, true), nil
	}
	if err := a.checkAssignments(); err != nil {
		return nil, err
	}
	found, res, err := a.findAffected()
	if res != nil || err != nil {
		return res, err
	}
	if len(found) == 0 {
		return s.changeResult(&catalog.Change{Index: s.snap.Index()}, false), nil
	}
	out := &Alteration{Table: t, Kind: a.kind, Statement: info}
	for _, f := range found {
		out.Rows += f.rows
		part := AlteredPart{Delivery: f.id, Open: a.opener(f)}
		if a.kind == "delete" {
			part.Deleted = f.rows
		}
		out.Parts = append(out.Parts, part)
	}
	done, err := s.writer.Change(s.ctx, out)
	if err != nil {
		return nil, s.withPosition(err, a.name.Pos, 0)
	}
	return s.changeResult(done, false), nil
}

// checkAssignments validates SET before any data is read, and warns about possible rounding.
func (a *mutation) checkAssignments() error {
	b := a.executingBinder()
	q := &sqlparse.Select{Pos: a.name.Pos, From: []sqlparse.TableExpr{&a.name}}
	var columns []*schema.Column
	for i, set := range a.set {
		at, err := b.TableColumn(a.table, set.Name)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(a.set[:i], func(o sqlparse.Assignment) bool { return a.table.Column(o.Name.Name) == at }) {
			return a.errorf(set.Pos, errs.Meaning, "duplicate-column", 1110, "column %q is set twice", set.Name.Name)
		}
		if set.Value != nil {
			columns = append(columns, &a.table.Columns[at])
			q.Items = append(q.Items, sqlparse.SelectItem{Pos: set.Pos, Expr: set.Value})
		}
	}
	if len(q.Items) == 0 {
		return nil
	}
	tree, err := b.Bind(q)
	if err == nil {
		err = b.Assignable(tree.Fields(), columns, a.name.Pos)
	}
	if err == nil {
		a.warnOfOldValues(b, tree, columns, q.Items)
	}
	a.warn(b.Warnings)
	return err
}

// warnOfOldValues warns if a value reads a column assigned earlier in SET. Like standard SQL we use the old value, whereas MySQL uses the new one.
func (a *mutation) warnOfOldValues(b *bind.Binder, tree logical.Node, assigned []*schema.Column, values []sqlparse.SelectItem) {
	row, ok := tree.(*logical.Project)
	if !ok {
		return
	}
	for i, value := range row.Exprs {
		for _, c := range expr.Columns(value) {
			name := row.Input.Fields()[c].Name
			if slices.ContainsFunc(assigned[:i], func(before *schema.Column) bool { return before.Name == name }) {
				b.Warnings = append(b.Warnings, bind.Warning{
					Code: "old-value", Pos: values[i].Pos,
					Message: fmt.Sprintf("column %q is read as it was before this statement; MySQL would take the value just assigned to it", name),
				})
			}
		}
	}
}

// affectedDelivery is a delivery and its number of matching rows.
type affectedDelivery struct {
	id   schema.ID
	rows int64
}

// findAffected counts the matching rows per delivery, in ID order. A dry run returns a Result instead.
func (a *mutation) findAffected() ([]affectedDelivery, *Result, error) {
	delivery := a.columnRef(schema.VirtualDelivery)
	q := &sqlparse.Select{
		Pos: a.name.Pos, From: []sqlparse.TableExpr{&a.name}, Where: a.where, GroupBy: []sqlparse.Expr{delivery},
		Items: []sqlparse.SelectItem{{Pos: a.name.Pos, Expr: delivery}, {Pos: a.name.Pos, Expr: &sqlparse.Call{Pos: a.name.Pos, Name: "count", Star: true}}},
	}
	b := a.executingBinder()
	tree, err := b.Bind(q)
	if err != nil {
		return nil, nil, err
	}
	rows, res, err := a.openRows(b, tree)
	if res != nil || err != nil {
		return nil, res, err
	}
	defer rows.close() //nolint:errcheck // already drained or failed
	var out []affectedDelivery
	for {
		g, err := rows.next(a.ctx)
		if err != nil {
			return nil, nil, err
		}
		if g == nil {
			slices.SortFunc(out, func(x, y affectedDelivery) int { return cmp.Compare(x.id.String(), y.id.String()) })
			return out, nil, nil
		}
		g = g.Compact()
		for i := range g.Len {
			id, err := schema.ParseID(g.Cols[0].Value(i).S)
			if err != nil {
				return nil, nil, err
			}
			out = append(out, affectedDelivery{id, g.Cols[1].Value(i).I})
		}
		if len(out) > catalog.MaxForms {
			return nil, nil, a.errorf(a.name.Pos, errs.Limit, "too-many-deliveries", 0, "the rows span more than %d deliveries, the limit for one statement", catalog.MaxForms).
				WithHint("name a source or a range of periods in WHERE, and repeat for the rest")
		}
	}
}

func (a *mutation) columnRef(name string) *sqlparse.Column {
	return &sqlparse.Column{Pos: a.name.Pos, Table: cmp.Or(a.name.Alias, a.name.Name), Name: name}
}

// opener returns the AlteredPart.Open function for a delivery.
func (a *mutation) opener(m affectedDelivery) func(context.Context) (func(context.Context) (*batch.Batch, error), func() error, error) {
	return func(context.Context) (func(context.Context) (*batch.Batch, error), func() error, error) {
		if d, ok := a.snap.Delivery(m.id); ok && a.kind == "delete" && d.Accepted == m.rows {
			return func(context.Context) (*batch.Batch, error) { return nil, nil }, func() error { return nil }, nil
		}
		b := a.executingBinder()
		tree, err := b.Bind(a.rewriteQuery(m.id))
		if err == nil {
			all := make([]int, len(a.table.Columns))
			for i := range all {
				all[i] = i
			}
			tree, err = b.Assigned(tree, a.table, all, a.name.Pos)
		}
		if err != nil {
			return nil, nil, err
		}
		rows, _, err := a.openRows(b, tree)
		if err != nil {
			return nil, nil, err
		}
		return rows.next, rows.close, nil
	}
}

// rewriteQuery builds the query for a delivery's new rows.
func (a *mutation) rewriteQuery(delivery schema.ID) *sqlparse.Select {
	p := a.name.Pos
	of := &sqlparse.Call{Pos: p, Name: "=", Operator: true, Args: []sqlparse.Expr{
		a.columnRef(schema.VirtualDelivery), &sqlparse.Literal{Pos: p, Kind: sqlparse.StringLiteral, Text: delivery.String()},
	}}
	q := &sqlparse.Select{Pos: p, From: []sqlparse.TableExpr{&a.name}, Where: of}
	if a.kind == "delete" {
		stays := &sqlparse.Not{Pos: p, Operand: a.matchExpr()}
		q.Where = &sqlparse.Logic{Pos: p, Operands: []sqlparse.Expr{of, stays}}
	}
	for _, c := range a.table.Columns {
		q.Items = append(q.Items, sqlparse.SelectItem{Pos: p, Expr: a.newValue(&c), Alias: c.Name})
	}
	return q
}

// matchExpr returns the WHERE condition with NULL mapped to false.
func (a *mutation) matchExpr() sqlparse.Expr {
	if a.where == nil {
		return &sqlparse.Literal{Pos: a.name.Pos, Kind: sqlparse.TrueLiteral}
	}
	return &sqlparse.Call{Pos: a.name.Pos, Name: "is true", Operator: true, Args: []sqlparse.Expr{a.where}}
}

// newValue returns the expression for a column's new content. Only matching rows evaluate the assignment, so only they can fail.
func (a *mutation) newValue(c *schema.Column) sqlparse.Expr {
	old := a.columnRef(c.Name)
	i := slices.IndexFunc(a.set, func(s sqlparse.Assignment) bool { return a.table.Column(s.Name.Name) == a.table.ColumnByID(c.ID) })
	if i < 0 {
		return old
	}
	to := a.set[i].Value
	if to == nil {
		to = &sqlparse.Literal{Pos: a.set[i].Pos, Kind: sqlparse.NullLiteral}
	}
	to = &sqlparse.Cast{Pos: a.set[i].Pos, Operand: to, Type: c.Type.String()}
	return &sqlparse.Case{Pos: a.set[i].Pos, Whens: []sqlparse.Expr{a.matchExpr()}, Thens: []sqlparse.Expr{to}, Else: old}
}

// changeResult builds the result of a DELETE or UPDATE.
func (s *execution) changeResult(c *catalog.Change, replayed bool) *Result {
	if replayed {
		s.warnings = append(s.warnings, replayWarning())
	}
	id := schema.NullValue(schema.TypeVarchar)
	if !c.ID.IsZero() {
		id = schema.TextValue(c.ID.String())
	}
	v := &logical.Values{
		Columns: []batch.Field{{Name: "change_id", Type: schema.TypeVarchar}, {Name: "rows", Type: schema.TypeInt64}, {Name: "deliveries", Type: schema.TypeInt64}},
		Rows:    [][]schema.Value{{id, schema.IntValue(schema.TypeInt64, c.Rows), schema.IntValue(schema.TypeInt64, c.Deliveries)}},
	}
	res := s.constantResult(v)
	res.CatalogIndex, res.Changed = c.Index, !replayed && !c.ID.IsZero()
	return res
}
