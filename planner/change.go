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

// A statement that deletes or updates rows asks first which deliveries have some of them, and then writes each of those anew: with the
// rows that stay, or with other values in those that are meant. All of it reads the statement's one snapshot.

// Alteration is rows of some deliveries that go or become others.
type Alteration struct {
	Table *schema.Table
	Kind  string // "delete" or "update"
	Rows  int64  // deleted or updated
	Parts []AlteredPart
	Statement
}

// AlteredPart is what a statement makes of one delivery.
type AlteredPart struct {
	Delivery schema.ID
	Gone     int64 // rows that it loses

	// Open gives the rows that it has afterwards, in any order and with the table's columns.
	Open func(context.Context) (rows func(context.Context) (*batch.Batch, error), end func() error, err error)
}

// altering is one DELETE or UPDATE under way.
type altering struct {
	*session
	table *schema.Table
	name  sqlparse.TableName
	kind  string
	where sqlparse.Expr
	set   []sqlparse.Assignment
}

func (s *session) deleteRows(n *sqlparse.Delete) (*Result, error) {
	return s.alterRows(&altering{session: s, kind: "delete", where: n.Where, name: sqlparse.TableName{Pos: n.Pos, Name: n.Table, Alias: n.Alias}})
}

func (s *session) updateRows(n *sqlparse.Update) (*Result, error) {
	return s.alterRows(&altering{session: s, kind: "update", where: n.Where, set: n.Set, name: sqlparse.TableName{Pos: n.Pos, Name: n.Table, Alias: n.Alias}})
}

func (s *session) alterRows(a *altering) (*Result, error) {
	t, access, err := s.writable(a.name.Name, a.name.Pos)
	if err != nil {
		return nil, err
	}
	if access.RowFilter != nil || len(access.Masks) > 0 {
		return nil, s.errorf(a.name.Pos, errs.Denied, "partly-visible", 1142, "you see only a part of table %q: a delivery is written anew as a whole, so its rows cannot be changed by you", t.Name)
	}
	a.table = t
	words := s.words()
	if done, err := s.writer.Changed(&words); err != nil {
		return nil, err
	} else if done != nil {
		return s.altered(done, true), nil
	}
	if err := a.check(); err != nil {
		return nil, err
	}
	found, res, err := a.find()
	if res != nil || err != nil {
		return res, err
	}
	if len(found) == 0 {
		return s.altered(&catalog.Change{Index: s.snap.Index()}, false), nil
	}
	out := &Alteration{Table: t, Kind: a.kind, Statement: words}
	for _, f := range found {
		out.Rows += f.rows
		part := AlteredPart{Delivery: f.id, Open: a.opener(f)}
		if a.kind == "delete" {
			part.Gone = f.rows
		}
		out.Parts = append(out.Parts, part)
	}
	done, err := s.writer.Change(s.ctx, out)
	if err != nil {
		return nil, s.placed(err, a.name.Pos, 0)
	}
	return s.altered(done, false), nil
}

// check finds what is wrong with SET before anything is read, and warns of what may be rounded.
func (a *altering) check() error {
	b := a.runner()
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

// warnOfOldValues tells of values that read a column assigned before them: all are computed from the row as it was, as in standard SQL,
// while MySQL goes on with the new value.
func (a *altering) warnOfOldValues(b *bind.Binder, tree logical.Node, assigned []*schema.Column, values []sqlparse.SelectItem) {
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

// matching is a delivery with rows that the statement means.
type matching struct {
	id   schema.ID
	rows int64
}

// find counts the rows that are meant by delivery, in the order of their ids.
func (a *altering) find() ([]matching, *Result, error) {
	delivery := a.column(schema.VirtualDelivery)
	q := &sqlparse.Select{
		Pos: a.name.Pos, From: []sqlparse.TableExpr{&a.name}, Where: a.where, GroupBy: []sqlparse.Expr{delivery},
		Items: []sqlparse.SelectItem{{Pos: a.name.Pos, Expr: delivery}, {Pos: a.name.Pos, Expr: &sqlparse.Call{Pos: a.name.Pos, Name: "count", Star: true}}},
	}
	b := a.runner()
	tree, err := b.Bind(q)
	if err != nil {
		return nil, nil, err
	}
	rows, res, err := a.rowsOf(b, tree)
	if res != nil || err != nil {
		return nil, res, err
	}
	defer rows.close() //nolint:errcheck // all rows have come by then, or there is an error already
	var out []matching
	for {
		g, err := rows.next(a.ctx)
		if err != nil {
			return nil, nil, err
		}
		if g == nil {
			slices.SortFunc(out, func(x, y matching) int { return cmp.Compare(x.id.String(), y.id.String()) })
			return out, nil, nil
		}
		g = g.Compact()
		for i := range g.Len {
			id, err := schema.ParseID(g.Cols[0].Value(i).S)
			if err != nil {
				return nil, nil, err
			}
			out = append(out, matching{id, g.Cols[1].Value(i).I})
		}
		if len(out) > catalog.MaxForms {
			return nil, nil, a.errorf(a.name.Pos, errs.Limit, "too-many-deliveries", 0, "the rows lie in more than %d deliveries, which is the most that one statement changes", catalog.MaxForms).
				WithHint("name a source or a range of periods in WHERE, and go on with the next")
		}
	}
}

func (a *altering) column(name string) *sqlparse.Column {
	return &sqlparse.Column{Pos: a.name.Pos, Table: cmp.Or(a.name.Alias, a.name.Name), Name: name}
}

// opener returns what reads a delivery's rows as they are afterwards.
func (a *altering) opener(m matching) func(context.Context) (func(context.Context) (*batch.Batch, error), func() error, error) {
	return func(context.Context) (func(context.Context) (*batch.Batch, error), func() error, error) {
		if d, ok := a.snap.Delivery(m.id); ok && a.kind == "delete" && d.Accepted == m.rows {
			return func(context.Context) (*batch.Batch, error) { return nil, nil }, func() error { return nil }, nil
		}
		b := a.runner()
		tree, err := b.Bind(a.after(m.id))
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
		rows, _, err := a.rowsOf(b, tree)
		if err != nil {
			return nil, nil, err
		}
		return rows.next, rows.close, nil
	}
}

// after is the query for the rows of a delivery once the statement is done.
func (a *altering) after(delivery schema.ID) *sqlparse.Select {
	p := a.name.Pos
	of := &sqlparse.Call{Pos: p, Name: "=", Operator: true, Args: []sqlparse.Expr{
		a.column(schema.VirtualDelivery), &sqlparse.Literal{Pos: p, Kind: sqlparse.StringLiteral, Text: delivery.String()},
	}}
	q := &sqlparse.Select{Pos: p, From: []sqlparse.TableExpr{&a.name}, Where: of}
	if a.kind == "delete" {
		stays := &sqlparse.Not{Pos: p, Operand: a.meant()}
		q.Where = &sqlparse.Logic{Pos: p, Operands: []sqlparse.Expr{of, stays}}
	}
	for _, c := range a.table.Columns {
		q.Items = append(q.Items, sqlparse.SelectItem{Pos: p, Expr: a.value(&c), Alias: c.Name})
	}
	return q
}

// meant is true for the rows that the statement means, false for all others.
func (a *altering) meant() sqlparse.Expr {
	if a.where == nil {
		return &sqlparse.Literal{Pos: a.name.Pos, Kind: sqlparse.TrueLiteral}
	}
	return &sqlparse.Call{Pos: a.name.Pos, Name: "is true", Operator: true, Args: []sqlparse.Expr{a.where}}
}

// value is what a column holds afterwards. Only rows that are meant compute a new one, so only they can fail.
func (a *altering) value(c *schema.Column) sqlparse.Expr {
	old := a.column(c.Name)
	i := slices.IndexFunc(a.set, func(s sqlparse.Assignment) bool { return a.table.Column(s.Name.Name) == a.table.ColumnByID(c.ID) })
	if i < 0 {
		return old
	}
	to := a.set[i].Value
	if to == nil {
		to = &sqlparse.Literal{Pos: a.set[i].Pos, Kind: sqlparse.NullLiteral}
	}
	to = &sqlparse.Cast{Pos: a.set[i].Pos, Operand: to, Type: c.Type.String()}
	return &sqlparse.Case{Pos: a.set[i].Pos, Whens: []sqlparse.Expr{a.meant()}, Thens: []sqlparse.Expr{to}, Else: old}
}

// altered answers with what a change came to.
func (s *session) altered(c *catalog.Change, again bool) *Result {
	if again {
		s.warnings = append(s.warnings, repeated())
	}
	id := schema.NullValue(schema.TypeVarchar)
	if !c.ID.IsZero() {
		id = schema.TextValue(c.ID.String())
	}
	v := &logical.Values{
		Columns: []batch.Field{{Name: "change_id", Type: schema.TypeVarchar}, {Name: "rows", Type: schema.TypeInt64}, {Name: "deliveries", Type: schema.TypeInt64}},
		Rows:    [][]schema.Value{{id, schema.IntValue(schema.TypeInt64, c.Rows), schema.IntValue(schema.TypeInt64, c.Deliveries)}},
	}
	res := s.constant(v)
	res.CatalogIndex, res.Changed = c.Index, !again && !c.ID.IsZero()
	return res
}
