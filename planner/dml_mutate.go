package planner

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/lineage"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/store"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// DELETE and UPDATE run as queries on the statement's snapshot. The first counts the matching rows per segment.
// Further queries find those rows again, and the segments are patched with them. For UPDATE t SET x = 0 WHERE c:
//
//	SELECT 0 AS x, ..., _segment, <position> FROM t WHERE <some segments of one delivery> AND c

// mutation is one DELETE or UPDATE in progress.
type mutation struct {
	exec *execution
	dml  *dmlHandler

	table *schema.Table
	name  sqlparse.TableName
	kind  string
	right access.Right
	where sqlparse.Expr
	set   []sqlparse.Assignment

	next   *schema.Table         // table, with any companions that the new values need
	values map[int]sqlparse.Expr // by ordinal in next
	gaps   lineage.Gaps

	isTemporary bool
	hasSubquery bool          // in a value or in WHERE
	traced      *store.Update // set if the subqueries read people
}

func (d *dmlHandler) deletion(n *sqlparse.Delete) *mutation {
	return &mutation{
		exec:  d.exec,
		dml:   d,
		kind:  "delete",
		right: access.Delete,
		where: n.Where,
		name:  sqlparse.TableName{Pos: n.Pos, Name: n.Table, Alias: n.Alias},
	}
}

func (d *dmlHandler) update(n *sqlparse.Update) *mutation {
	return &mutation{
		exec:  d.exec,
		dml:   d,
		kind:  "update",
		right: access.Update,
		where: n.Where,
		set:   n.Set,
		name:  sqlparse.TableName{Pos: n.Pos, Name: n.Table, Alias: n.Alias},
	}
}

func (m *mutation) setTable(t *schema.Table) {
	m.table, m.next = t, t
	m.name.Database, m.name.Name = t.DatabaseName(), t.LocalName()
	m.name.Rewritten = true
}

func (d *dmlHandler) mutate(m *mutation) (*Result, error) {
	t, err := d.writableTable(m.right, m.name.Name, m.name.Pos)
	if err != nil {
		return nil, err
	}

	m.setTable(t)
	m.spareOptedOut()
	info := d.statementInfo()
	if done, err := d.writer.Changed(&info); err != nil {
		return nil, err
	} else if done != nil {
		return d.changeResult(done, true), nil
	}
	if err := m.bindAssignments(); err != nil {
		return nil, err
	}

	if err := d.exec.storing().CheckStudy(t); err != nil {
		return nil, err
	}
	if err := m.traceSubqueries(); err != nil {
		return nil, d.exec.withPosition(err, m.name.Pos, 0)
	}
	d.exec.storing().WarnOfSharedCopy(t)
	found, planned, err := m.findAffected()
	if err != nil {
		return nil, err
	}
	if planned != nil {
		return m.dryRunResult(planned)
	}
	if found = d.exec.withoutLaterLoads(found); len(found) == 0 {
		return d.changeResult(&catalog.Change{Index: d.exec.snap.Index()}, false), nil
	}

	if err := m.checkSigns(); err != nil {
		return nil, err
	}
	d.exec.storing().WarnOfErasureGaps(m.next, m.gaps)
	if err := m.redefine(); err != nil {
		return nil, d.exec.withPosition(err, m.name.Pos, 0)
	}

	out := &Alteration{
		Table: m.next, Kind: m.kind, Statement: info, Snapshot: d.exec.snap, SetsSubject: m.setsSubject(),
		ChangesKeys: m.changesKeys(), Sets: m.setColumns(),
	}
	if out.SetsSubject {
		out.Renumbering = m.renumbering
	}
	if d.exec.canShare() {
		out.Query = &pieces.Query{Plan: m.planPiece, Account: d.exec.account}
	}
	for _, f := range found {
		out.Rows += f.rows
		part := AlteredPart{Delivery: f.id, Hits: f.segments, Open: m.opener(f)}
		if m.kind == "delete" {
			part.Gone = f.rows
		}
		out.Parts = append(out.Parts, part)
	}

	out.MixUp = d.exec.settings()[protection.MixUpVariable].I != 0
	done, err := d.writer.Change(d.exec.ctx, out)
	if err != nil {
		return nil, d.exec.withPosition(err, m.name.Pos, 0)
	}
	return d.changeResult(done, false), nil
}

// onlyCounts reports whether a statement is a dry run that counts the rows it would change.
func (s *execution) onlyCounts(stmt sqlparse.Statement) bool {
	switch stmt.(type) {
	case *sqlparse.Update, *sqlparse.Delete:
		return s.req.DryRun && s.req.CountsRows
	}
	return false
}

// dryRunResult has the columns of the real statement's result, and the estimate of its search for the rows.
func (m *mutation) dryRunResult(planned *Result) (*Result, error) {
	s := m.exec
	planned.Fields = changeFields()
	if !s.req.CountsRows {
		return planned, nil
	}

	// Nothing follows the search, so the rest of the statement may be a real query. Planning has given the warnings.
	counting, warnings := *s.req, len(s.warnings)
	counting.DryRun = false
	s.req = &counting
	found, _, err := m.findAffected()
	if err != nil {
		return nil, err
	}
	s.warnings = s.warnings[:warnings]

	res := s.constantResult(&logical.Values{Columns: planned.Fields})
	res.Estimate, res.Affected = planned.Estimate, &Affected{Action: m.kind}
	for _, f := range s.withoutLaterLoads(found) {
		res.Affected.Rows += f.rows
		res.Affected.Deliveries++
	}
	return res, nil
}

// redefine commits new companions and traits ahead of the rows, because no command that every release knows does both.
// If the statement then fails, the companions stay empty.
func (m *mutation) redefine() error {
	if len(m.next.Columns) == len(m.table.Columns) && m.next.Traits == m.table.Traits {
		return nil
	}
	def, err := m.exec.snap.Define(m.next, m.table.Version)
	if err != nil {
		return err
	}
	m.next = def
	put := &catalog.PutTable{Table: *def, Expect: m.table.Version, At: m.exec.now().UnixMicro()}
	_, err = m.exec.catalog.Propose(m.exec.ctx, put)
	return err
}

// bindAssignments validates SET before any data is read, and extends it to companions.
func (m *mutation) bindAssignments() error {
	b := m.exec.probingBinder()
	if err := b.CheckQuotedCondition(m.where, m.table); err != nil {
		return err
	}

	q := &sqlparse.Select{Pos: m.name.Pos, From: []sqlparse.TableExpr{&m.name}, Where: m.where}
	into := bind.NewDestination(m.table)
	var columns []*schema.Column
	var values []sqlparse.Expr
	for _, set := range m.set {
		at, err := b.TableColumn(m.table, set.Name)
		if err != nil {
			return err
		}
		if slices.Contains(into.Columns, at) {
			return m.exec.errorf(set.Pos, errs.Meaning, "duplicate-column", 1110, "column %q is set twice",
				set.Name.Name)
		}

		value := set.Value
		if value == nil {
			value = bind.DefaultOf(into.Table.Columns[at], set.Pos)
		}
		into.Columns = append(into.Columns, at)
		columns = append(columns, &m.table.Columns[at])
		values = append(values, value)
		q.Items = append(q.Items, sqlparse.SelectItem{Pos: set.Pos, Expr: value})
	}

	if len(q.Items) == 0 {
		return nil
	}

	err := b.BindAssigned(q, into, func(tree logical.Node) error {
		err := b.CheckAssignable(tree.Fields(), columns, m.name.Pos)
		m.warnOfOldValues(b, tree, columns, q.Items)
		m.hasSubquery = hasJoin(tree)
		m.exec.doubtBareNumbers(b, tree)
		m.gaps = m.exec.storing().TraceAssignments(into.Table, tree, columns)
		if err == nil {
			err = m.exec.storing().CheckNothingRevealed(m.table, tree, columns)
		}
		return err
	})
	m.exec.warn(b.Warnings)
	m.next, m.values = into.Table, into.Assignments(values, m.oldValue)
	m.next.Columns = slices.Concat(m.table.Columns, m.next.Columns[len(m.table.Columns):]) // traits stay aside
	return cmp.Or(err, m.exec.refuseMistakes())
}

// warnOfOldValues warns if a value reads a column assigned earlier in SET. Like standard SQL we use the old value,
// whereas MySQL uses the new one.
func (m *mutation) warnOfOldValues(
	b *bind.Binder, tree logical.Node, assigned []*schema.Column, values []sqlparse.SelectItem,
) {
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
					Message: fmt.Sprintf("column %q is read as it was before this statement; MySQL would take the "+
						"value just assigned to it", name),
				})
			}
		}
	}
}

// affectedDelivery is a delivery and its number of matching rows.
type affectedDelivery struct {
	id       schema.ID
	rows     int64
	segments map[schema.ID]bool
}

// findAffected counts the matching rows per delivery, in ID order. A dry run returns a Result instead.
func (m *mutation) findAffected() ([]affectedDelivery, *Result, error) {
	delivery, segment := m.columnRef(schema.VirtualDelivery), m.columnRef(schema.VirtualSegment)
	q := &sqlparse.Select{
		Pos: m.name.Pos, From: []sqlparse.TableExpr{&m.name}, Where: m.where,
		GroupBy: []sqlparse.Expr{delivery, segment},
		Items: []sqlparse.SelectItem{
			{Pos: m.name.Pos, Expr: delivery},
			{Pos: m.name.Pos, Expr: &sqlparse.Call{Pos: m.name.Pos, Name: "count", Star: true}},
			{Pos: m.name.Pos, Expr: segment},
		},
	}
	b := m.exec.probingBinder()
	tree, err := b.Bind(q)
	if err != nil {
		return nil, nil, err
	}

	if len(m.set) > 0 {
		b.Warnings = nil // bindAssignments has reported those of WHERE
	} else {
		m.exec.doubtBareNumbers(b, tree)
	}

	rows, res, err := m.dml.openRows(b, tree)
	if res != nil || err != nil {
		return nil, res, err
	}
	defer rows.close() //nolint:errcheck // already drained or failed

	var out []affectedDelivery
	position := map[schema.ID]int{}
	for {
		g, err := rows.next(m.exec.ctx)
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
			hit, err := schema.ParseID(g.Cols[2].Value(i).S)
			if err != nil {
				return nil, nil, err
			}
			if _, known := position[id]; !known {
				position[id] = len(out)
				out = append(out, affectedDelivery{id: id, segments: map[schema.ID]bool{}})
			}
			out[position[id]].rows += g.Cols[1].Value(i).I
			out[position[id]].segments[hit] = true
		}

	}
}

func (m *mutation) columnRef(name string) *sqlparse.Column {
	return &sqlparse.Column{Pos: m.name.Pos, Table: cmp.Or(m.name.Alias, m.name.Name), Name: name, Carried: true}
}

// setsSubject reports whether the statement assigns to a column that says whom a row is about.
func (m *mutation) setsSubject() bool {
	for column := range m.values {
		if base, _ := m.next.Base(m.next.Columns[column]); base >= 0 {
			column = base
		}
		if id := m.next.Columns[column].ID; id == m.next.Subject.Column || id == m.next.Subject.SourceColumn {
			return true
		}
	}
	return false
}

// matchExpr returns the WHERE condition with NULL mapped to false.
func (m *mutation) matchExpr() sqlparse.Expr {
	if m.where == nil {
		return &sqlparse.Literal{Pos: m.name.Pos, Kind: sqlparse.TrueLiteral}
	}
	return &sqlparse.Call{Pos: m.name.Pos, Name: "is true", Operator: true, Args: []sqlparse.Expr{m.where}}
}

// newValue returns the expression for a column's new content. Only matching rows evaluate the assignment, so only they
// can fail.
func (m *mutation) newValue(column int) sqlparse.Expr {
	to, assigned := m.values[column]
	if !assigned {
		return m.oldValue(column)
	}

	p := to.Position()
	return &sqlparse.Case{
		Pos:   p,
		Whens: []sqlparse.Expr{m.matchExpr()},
		Thens: []sqlparse.Expr{bind.CastToColumn(to, m.next.Columns[column])},
		Else:  m.oldValue(column),
	}
}

// oldValue returns the expression for a column's present content, which is NULL for a new companion.
func (m *mutation) oldValue(column int) sqlparse.Expr {
	if column >= len(m.table.Columns) {
		return &sqlparse.Literal{Pos: m.name.Pos, Kind: sqlparse.NullLiteral}
	}
	name := m.table.Columns[column].Name
	if catalog.HasTwin(m.table, name) || catalog.HasTwin(m.table, strings.TrimSuffix(name, "_")) {
		name = catalog.ShownName(m.table, name)
	}
	return &bind.StoredValue{Column: m.columnRef(name)}
}

func changeFields() []batch.Field {
	return []batch.Field{
		{Name: "change_id", Type: schema.TypeVarchar},
		{Name: "rows", Type: schema.TypeInt64},
		{Name: "deliveries", Type: schema.TypeInt64},
	}
}

// changeResult builds the result of a DELETE or UPDATE.
func (d *dmlHandler) changeResult(c *catalog.Change, replayed bool) *Result {
	if replayed {
		d.exec.addWarning(replayWarning())
	}

	id := idValue(c.ID)
	v := &logical.Values{
		Columns: changeFields(),
		Rows: [][]schema.Value{
			{id, schema.IntValue(schema.TypeInt64, c.Rows), schema.IntValue(schema.TypeInt64, c.Deliveries)},
		},
	}
	res := d.exec.constantResult(v)
	d.exec.footprint.changedRows = &c.Rows
	res.CatalogIndex, res.Changed = c.Index, !replayed && !c.ID.IsZero()
	return res
}
