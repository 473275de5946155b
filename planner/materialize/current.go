package materialize

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/store"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Current is what a refresh would store for the parts of a view that are behind. It stands in for them in a query.
type Current struct {
	Table schema.Table // the definition that the refresh would leave
	Grain summary.Grain
	Lag   summary.Lag      // the parts that Rows replace
	Rows  [][]schema.Value // the columns of Table, then the period and the source as far as Grain has them

	// Skipped are the sources that Rows lack although the whole view is behind, because the reader cannot see them.
	Skipped []string
}

// Plan returns the query whose result belongs into Current.Rows. It commits nothing. Call it once, instead of Run.
func (r *Refresh) Plan(
	p *store.Path, lag summary.Lag, isHidden func(source string) bool,
) (*Current, logical.Node, error) {
	tree, err := r.prepare(p)
	if err != nil {
		return nil, nil, err
	}

	grain := r.after.Grain
	if grain == summary.Whole || grain != r.Before.Grain || len(sourcesByPeriod(lag)) > maxChangedPeriods {
		lag = summary.Lag{All: true}
	}
	scope := r.scope(tree, lag)
	if lag.All && grain == summary.BySlot {
		scope.skipped = r.hiddenSources(isHidden)
		tree = scope.Narrow(tree)
	}
	r.OnScope(p.Binder, scope)
	return &Current{Table: r.Table, Grain: grain, Lag: lag, Skipped: scope.skipped}, byParts(tree, grain, lag), nil
}

// Covers reports whether the rows also serve another scan, for which other parts may be behind or hidden.
func (c *Current) Covers(lag summary.Lag, isHidden func(source string) bool) bool {
	return c.Lag.Covers(lag) && !slices.ContainsFunc(c.Skipped, func(source string) bool { return !isHidden(source) })
}

// ConvertTo gives the rows the columns of the stored definition, against which the reader's query and rights were
// bound. It reports false if that would change a value or lose its sign or patient; only a refresh helps then.
func (c *Current) ConvertTo(stored *schema.Table) bool {
	if subjectName(&c.Table) != subjectName(stored) {
		return false
	}
	for i, column := range c.Table.Columns {
		isLost := stored.Column(column.Name) < 0 && (c.Table.IsCompanion(column) || c.Table.Carries(column.ID))
		if isLost && slices.ContainsFunc(c.Rows, func(row []schema.Value) bool { return !row[i].Null }) {
			return false
		}
	}

	from := make([]int, len(stored.Columns))
	for i, column := range stored.Columns {
		if from[i] = c.Table.Column(column.Name); from[i] < 0 {
			return false
		}
	}
	for n, row := range c.Rows {
		converted := make([]schema.Value, len(from), len(from)+2)
		for i, column := range stored.Columns {
			var ok bool
			if converted[i], ok = convertExactly(row[from[i]], column.Type); !ok {
				return false
			}
		}
		c.Rows[n] = append(converted, row[len(c.Table.Columns):]...)
	}
	c.Table = *stored
	return true
}

func subjectName(t *schema.Table) string {
	if at := t.ColumnByID(t.Subject.Column); at >= 0 {
		return t.Columns[at].Name
	}
	return ""
}

// convertExactly serves a column whose type a delivery has widened, as long as its values still fit the old one.
func convertExactly(v schema.Value, to schema.Type) (_ schema.Value, ok bool) {
	switch {
	case v.Null:
		return schema.NullValue(to), true
	case v.Type == to:
		return v, true
	case v.Type.IsText() != to.IsText(): // they compare differently
		return v, false
	}

	converted, ok := cast(v, to)
	if !ok {
		return v, false
	}
	back, ok := cast(converted, v.Type)
	return converted, ok && back == v
}

func cast(v schema.Value, to schema.Type) (_ schema.Value, ok bool) {
	e, err := expr.NewCast(&expr.Literal{Value: v}, to, true)
	if err != nil {
		return v, false
	}
	folded, ok := expr.Simplify(e, &expr.Env{}).(*expr.Literal)
	if !ok {
		return v, false
	}
	return folded.Value, !folded.Value.Null
}

// Replace returns what a scan of the view would give after the refresh. Call ConvertTo first.
func (c *Current) Replace(scan *logical.Scan) logical.Node {
	values := &logical.Values{Rows: make([][]schema.Value, len(c.Rows))}
	for _, id := range scan.Columns {
		field := logical.ColumnField(scan.Table, id)
		values.Columns = append(values.Columns, field)

		cell := c.cellOf(id, field.Type)
		for n := range c.Rows {
			values.Rows[n] = append(values.Rows[n], cell(n))
		}
	}

	var rows logical.Node = values
	for _, cond := range []expr.Expr{scan.RowFilter, scan.Filter} {
		if cond != nil {
			rows = &logical.Filter{Input: rows, Cond: cond}
		}
	}
	// The barrier keeps rows that the reader may not see out of EXPLAIN.
	rows = &logical.Barrier{Input: logical.SelectColumns(rows, logical.Ordinals(0, scan.Output)), View: scan.Table.Name}
	if c.Lag.All {
		return rows
	}
	return &logical.Union{Branches: []logical.Node{c.withoutStaleParts(*scan), rows}}
}

// cellOf returns a function that gives a stored or virtual column of a row.
func (c *Current) cellOf(id uint32, t schema.Type) func(row int) schema.Value {
	at := c.Table.ColumnByID(id)
	switch width := len(c.Table.Columns); {
	case id == schema.VirtualPeriodID && c.Grain != summary.Whole:
		at = width
	case id == schema.VirtualSourceID && c.Grain == summary.BySlot:
		at = width + 1
	case id == schema.VirtualPeriodID, id == schema.VirtualSourceID:
		return func(int) schema.Value { return schema.TextValue("") }
	case id == schema.RowPositionID:
		return func(row int) schema.Value { return schema.IntValue(t, int64(row)) }
	case at < 0: // the row is in no delivery or segment yet
		return func(int) schema.Value { return schema.NullValue(t) }
	}
	return func(row int) schema.Value { return c.Rows[row][at] }
}

func (c *Current) withoutStaleParts(scan logical.Scan) *logical.Scan {
	column := func(id uint32) expr.Expr {
		if !slices.Contains(scan.Columns, id) {
			scan.Columns = append(slices.Clip(scan.Columns), id)
		}
		field := logical.ColumnField(scan.Table, id)
		return &expr.Column{Index: slices.Index(scan.Columns, id), Name: field.Name, Typ: field.Type}
	}

	stale := inParts(column(schema.VirtualPeriodID), column(schema.VirtualSourceID), c.Grain, c.Lag)
	scan.Filter = logical.And(scan.Filter, &expr.Logic{Op: expr.Not, Operands: []expr.Expr{stale}})
	return &scan
}
