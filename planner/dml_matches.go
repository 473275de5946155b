package planner

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/portion"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/store"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage/schema"
)

// setColumns returns the ordinals of the columns that an UPDATE may change.
func (m *mutation) setColumns() (ordinals []int) {
	for i, c := range m.next.Columns {
		if m.values[i] != nil || c.IsCarried() && m.traced.CarriesPatients() {
			ordinals = append(ordinals, i)
		}
	}
	return ordinals
}

// opener returns the AlteredPart.Open function for a delivery.
func (m *mutation) opener(target affectedDelivery) func(context.Context) (store.Rows, func() error, error) {
	return func(context.Context) (store.Rows, func() error, error) {
		part := pieces.Selection{Delivery: target.id, Segments: slices.Collect(maps.Keys(target.segments))}
		b, tree, err := m.bindMatches(part)
		if err != nil {
			return nil, nil, err
		}
		rows, _, err := m.dml.openRows(b, tree)
		if err != nil {
			return nil, nil, err
		}
		return rows.next, rows.close, nil
	}
}

// planPiece implements pieces.Query.Plan.
func (m *mutation) planPiece(part pieces.Selection) ([]byte, error) {
	b, tree, err := m.bindMatches(part)
	if err != nil {
		return nil, err
	}
	m.exec.warn(b.Warnings)
	plan, err := m.exec.encodePiece(b, tree, portion.Portion{Strict: true})
	return plan, cmp.Or(err, m.exec.strictError())
}

// bindMatches plans the rows of AlteredPart.Open within some segments.
func (m *mutation) bindMatches(part pieces.Selection) (_ *bind.Binder, tree logical.Node, err error) {
	b := m.exec.executingBinder()
	b.MayHold = nil // the statement was warned once already
	within := m.isWithin(part)

	// The patients that an UPDATE carries may come from WHERE, which must then stay among the columns.
	if m.traced.CarriesPatients() {
		if tree, err = m.bindStoredRows(b, within); err != nil {
			return nil, nil, err
		}
		last := len(tree.Fields()) - 1
		matching := &logical.Filter{Input: tree, Cond: logical.ColumnRefs(tree)[last]}
		return b, logical.SelectColumns(matching, logical.Ordinals(0, last)), nil
	}

	if m.where != nil {
		within = &sqlparse.Logic{Pos: m.name.Pos, Operands: []sqlparse.Expr{within, m.where}}
	}
	unconditional := *m
	unconditional.where = nil
	tree, err = unconditional.bindStoredRows(b, within)
	return b, tree, err
}

func (m *mutation) isWithin(part pieces.Selection) sqlparse.Expr {
	p := m.name.Pos
	literal := func(id schema.ID) sqlparse.Expr {
		return &sqlparse.Literal{Pos: p, Kind: sqlparse.StringLiteral, Text: id.String()}
	}
	delivery := []sqlparse.Expr{m.columnRef(schema.VirtualDelivery), literal(part.Delivery)}
	segments := &sqlparse.In{Pos: p, Operand: m.columnRef(schema.VirtualSegment)}
	for _, id := range part.Segments {
		segments.List = append(segments.List, literal(id))
	}
	return &sqlparse.Logic{Pos: p, Operands: []sqlparse.Expr{
		&sqlparse.Call{Pos: p, Name: "=", Operator: true, Args: delivery}, segments,
	}}
}

// bindRemaining plans all rows of a temporary table after the statement.
func (m *mutation) bindRemaining(b *bind.Binder) (logical.Node, error) {
	var remains sqlparse.Expr
	if m.kind == "delete" {
		remains = &sqlparse.Not{Pos: m.name.Pos, Operand: m.matchExpr()}
	}
	tree, err := m.bindStoredRows(b, remains)
	if err != nil || !m.traced.CarriesPatients() {
		return tree, err
	}
	return logical.SelectColumns(tree, logical.Ordinals(0, len(m.next.Columns))), nil
}

// bindStoredRows is bindRows with any patients that the rows must carry. They then end with the WHERE condition.
func (m *mutation) bindStoredRows(b *bind.Binder, filter sqlparse.Expr) (logical.Node, error) {
	tree, err := m.bindRows(b, filter, m.traced.CarriesPatients())
	if err != nil || m.traced == nil {
		return tree, err
	}
	return m.storing().StoreUpdate(m.traced, m.next, tree)
}

// bindRows plans what becomes of the rows that pass a filter, which may be nil. Those of a stored table are followed by
// their segment and position, and a DELETE needs no more. withMatch adds a last column for the WHERE condition.
func (m *mutation) bindRows(b *bind.Binder, filter sqlparse.Expr, withMatch bool) (logical.Node, error) {
	p, from := m.name.Pos, m.name
	from.WithPositions = !m.isTemporary
	q := &sqlparse.Select{Pos: p, From: []sqlparse.TableExpr{&from}, Where: filter}
	onto := *store.WithoutTraits(m.next)
	if m.kind == "delete" && !m.isTemporary {
		onto.Columns = nil
	}
	for i, c := range onto.Columns {
		q.Items = append(q.Items, sqlparse.SelectItem{Pos: p, Expr: m.newValue(i), Alias: c.Name})
	}

	add := func(value sqlparse.Expr, name string, t schema.Type) {
		q.Items = append(q.Items, sqlparse.SelectItem{Pos: p, Expr: value})
		onto.Columns = append(slices.Clip(onto.Columns), schema.Column{Name: name, Type: t})
	}
	if from.WithPositions {
		add(m.columnRef(schema.VirtualSegment), schema.VirtualSegment, schema.TypeVarchar)
		add(m.columnRef(bind.PositionColumn), bind.PositionColumn, schema.TypeInt64)
	}
	if withMatch {
		add(m.matchExpr(), "matches", schema.TypeBoolean)
	}

	tree, err := b.Bind(q)
	if err != nil {
		return nil, err
	}
	return b.ProjectOntoTable(tree, &onto, logical.Ordinals(0, len(onto.Columns)), p)
}
