package reported

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// tracer finds one companion of one value.
type tracer struct {
	builder
	tables Tables
	role   schema.Role
	lost   bool // some part of the value had a companion that does not apply to the result

	// A trace forks at every CASE of every nested query. These keep it from doing anything twice.
	traces  *traces // shared with the tracers of inRole
	isAside bool    // it is one of those
	columns map[carried]*expr.Column
	lets    map[carried]expr.Expr

	marksLost bool // see markLost
	unmarked  bool // DISTINCT has left a companion behind without a mark

	label LabelOf // for labelRole

	marksMerged, merged bool // whether to call markMerged, and whether that has happened
}

// traces has the results of trace.
type traces struct {
	known    map[traceKey]traced
	narrower map[logical.Node]logical.Node // the node that a trace has added columns to

	spare map[*logical.Project]logical.Project // the lists of a result of widen, with their unused capacity
}

// widen returns a projection over another input with one more column, and its ordinal. A pivot gains thousands of
// columns one by one, so the first projection that extends an earlier result shares its lists.
func (ts *traces) widen(n *logical.Project, input logical.Node, e expr.Expr, name string) (logical.Node, int) {
	lists, ok := ts.spare[n]
	if !ok {
		lists = logical.Project{Exprs: slices.Clip(n.Exprs), Names: slices.Clip(n.Names)}
	}
	delete(ts.spare, n)
	lists.AddColumn(e, name)

	out := &logical.Project{Input: input, Exprs: slices.Clip(lists.Exprs), Names: slices.Clip(lists.Names)}
	remember(&ts.spare, out, lists)
	return out, len(n.Exprs)
}

type traceKey struct {
	node                 logical.Node
	column               int
	role                 schema.Role
	marksMerged, isAside bool
}

type traced struct {
	node logical.Node
	at   int
}

// maxInherited bounds the search among the narrower versions of a node. A few roles widen it in turn.
const maxInherited = 8

// find returns an earlier result. Columns keep their ordinals, so a node has the companions of its narrower versions.
func (ts *traces) find(key traceKey) (traced, bool) {
	if known, ok := ts.known[key]; ok {
		return known, true
	}
	n := key.node
	for range maxInherited {
		if key.node = ts.narrower[key.node]; key.node == nil {
			break
		}
		if known, ok := ts.known[key]; ok && known.node == key.node {
			return traced{n, known.at}, true
		}
	}
	return traced{}, false
}

func (ts *traces) add(key traceKey, result traced) {
	remember(&ts.known, key, result)
	if result.node != key.node {
		remember(&ts.narrower, result.node, key.node)
		key.node = result.node
		ts.known[key] = result
	}
}

// carried identifies a column, or else a let binding, over some inputs.
type carried struct {
	in            *inputs
	column        int
	let, fallback expr.Expr
	marksMerged   bool
}

func remember[K comparable, V any](m *map[K]V, key K, value V) {
	if *m == nil {
		*m = map[K]V{}
	}
	(*m)[key] = value
}

// traceSteps is what it costs to take a companion through one node, beside the copies of its columns.
const traceSteps = 10

func errTooDeep() error {
	return errs.New(errs.TooLarge, "too-deep", "a value passes through too many nested expressions")
}

// trace returns n, with more columns after its own if necessary, and the ordinal of a column's companion or -1.
func (t *tracer) trace(n logical.Node, column int) (logical.Node, int) {
	if t.traces == nil {
		t.traces = &traces{}
	}
	key := traceKey{n, column, t.role, t.marksMerged, t.isAside}
	if known, ok := t.traces.find(key); ok {
		return known.node, known.at
	}

	t.tables.Budget().Charge(traceSteps)
	wide, at := t.traceNode(n, column)
	if wide != n {
		t.tables.Budget().Charge(logical.Width(wide))
	}
	t.traces.add(key, traced{wide, at})
	return wide, at
}

func (t *tracer) traceNode(n logical.Node, column int) (logical.Node, int) {
	if t.role == labelRole {
		if out, at, done := t.traceLabel(n, column); done {
			return out, at
		}
	}

	switch n := n.(type) {
	case *logical.Values:
		if n.Temporary != nil {
			return n, n.Temporary.Companion(column, t.role)
		}
		return n, -1
	case *logical.Scan:
		return t.traceScan(n, column)
	case *logical.Barrier:
		if t.marksMerged && n.View != "" { // its reader must not learn what it has left behind
			t.marksMerged = false
			defer func() { t.marksMerged = true }()
		}
	case *logical.Project:
		return t.traceProject(n, column)
	case *logical.Generate:
		return t.traceGenerate(n, column)
	case *logical.Union:
		return t.traceUnion(n, column)
	case *logical.Aggregate:
		return t.traceAggregate(n, column)
	case *logical.Window:
		if column >= logical.Width(n.Input) {
			return t.traceCall(n, column)
		}
	}
	return t.passThrough(n, column)
}

// passThrough traces a column that n takes unchanged from an input.
func (t *tracer) passThrough(n logical.Node, column int) (logical.Node, int) {
	in := newInputs(n)
	c := in.companion(t, column)
	if c == nil {
		return n, -1
	}

	at := c.Index
	switch n := n.(type) {
	case *logical.Distinct:
		if at >= in.first && t.marksMerged {
			all := logical.Identity(n)
			return t.markMerged(logical.Aggregate{Keys: all.Exprs, Names: all.Names}, in.nodes[0], c)
		}
		if at >= in.first { // one more column would give other rows
			t.lost, t.unmarked = true, true
			return n, -1
		}
		return n, at
	case *logical.Window:
		if at >= in.first {
			at += len(n.Calls)
		}
	case *logical.Join:
		if at >= addedLeft {
			at += logical.Width(n) - in.first - addedLeft
		}
	}
	return in.rebuild(n), at
}

// traceGenerate traces a column that passes a table function. The function's own results have no companions.
func (t *tracer) traceGenerate(n *logical.Generate, column int) (logical.Node, int) {
	if column < n.Generated() {
		return n, -1
	}
	in, at := t.trace(n.Input, column-n.Shift())
	if at < 0 {
		return n, -1
	}
	if at+n.Shift() < n.Generated() { // the companion is an argument, and those are not passed on
		p := logical.Identity(in)
		in, at = appendColumn(p, p.Exprs[at], p.Names[at])
	}
	return n.WithInput(in), at + n.Shift()
}

// traceScan relies on a scan of the binder returning all columns in the table's order.
func (t *tracer) traceScan(n *logical.Scan, column int) (logical.Node, int) {
	if column >= len(n.Table.Columns) {
		return n, -1
	}
	if t.role == absenceRole {
		return t.traceAbsence(n, column)
	}
	at := n.Table.Companion(column, t.role)
	if at < 0 {
		return n, -1
	}

	switch e := t.tables.Read(n, at).(type) {
	case nil:
		return n, -1
	case *expr.Column:
		return n, at
	default:
		return appendColumn(logical.Identity(n), e, n.Table.Columns[at].Name)
	}
}

func appendColumn(p *logical.Project, e expr.Expr, name string) (logical.Node, int) {
	p.Exprs, p.Names = slices.Clip(p.Exprs), slices.Clip(p.Names)
	p.AddColumn(e, name)
	return p, len(p.Exprs) - 1
}

func indexOf(list []expr.Expr, e expr.Expr) int {
	if c, ok := e.(*expr.Column); ok { // the usual case, in projections of thousands of columns
		return slices.IndexFunc(list, func(x expr.Expr) bool {
			other, ok := x.(*expr.Column)
			return ok && other.Index == c.Index && other.Typ == c.Typ
		})
	}
	return slices.IndexFunc(list, func(x expr.Expr) bool { return expr.Equal(x, e) })
}

// namedCompanion returns the column that a projection names as the companion of a computed one, or -1. In
// SELECT crp * factor AS mg, crp__comparator AS mg__comparator, the query has said which sign applies.
func namedCompanion(n *logical.Project, column int, role schema.Role) int {
	if _, plain := n.Exprs[column].(*expr.Column); plain || isConstant(n.Exprs[column]) {
		return -1
	}
	name := n.Names[column]
	wanted := role.Name(name)
	at := slices.IndexFunc(n.Names, func(other string) bool { return strings.EqualFold(other, wanted) })
	if at < 0 {
		return -1
	}
	unique := slices.Index(n.Names, name) == column && !slices.Contains(n.Names[column+1:], name)
	if !unique || n.Exprs[at].Type() != schema.TypeVarchar {
		return -1
	}
	return at
}

func (t *tracer) traceProject(n *logical.Project, column int) (logical.Node, int) {
	// The column that an earlier trace has named after a label may have another kind of label.
	t.tables.Budget().Charge(len(n.Exprs) / 8)
	if t.role != labelRole {
		if at := namedCompanion(n, column, t.role); at >= 0 {
			return n, at
		}
	}

	in := newInputs(n)
	e := t.carry(n.Exprs[column], in, nil)
	if e == nil {
		return n, -1
	}
	if at := indexOf(n.Exprs, e); at >= 0 {
		return n, at
	}
	return t.traces.widen(n, in.nodes[0], e, t.role.Name(n.Names[column]))
}

func (t *tracer) traceUnion(n *logical.Union, column int) (logical.Node, int) {
	fields := n.Fields()
	out := &logical.Union{}
	var found []int
	for _, branch := range n.Branches {
		wide, at := t.trace(branch, column)
		companion := nullText()
		if at >= 0 {
			companion = logical.ColumnRef(wide, at)
		}
		p := logical.SelectColumns(wide, logical.Ordinals(0, len(fields)))
		p.AddColumn(companion, t.role.Name(fields[column].Name))
		out.Branches = append(out.Branches, p)
		found = append(found, at)
	}

	if at := slices.Max(found); at == slices.Min(found) && at < len(fields) {
		return n, at
	}
	return out, len(fields)
}

// commonSign gives a probe the sign of a grouping key. A group whose results differ in it is a site of its own.
func (t *tracer) commonSign(groups logical.Aggregate, input logical.Node, sign expr.Expr) (logical.Node, int) {
	call, err := logical.ResolveCall("min", sign)
	if err != nil {
		panic("BUG: MIN of a text does not resolve")
	}
	groups.Input, groups.Calls = input, append(slices.Clip(groups.Calls), call)
	return &groups, logical.Width(&groups) - 1
}

func (t *tracer) traceAggregate(n *logical.Aggregate, column int) (logical.Node, int) {
	in := newInputs(n)
	if column < len(n.Keys) {
		e := t.carry(n.Keys[column], in, nil)
		at := indexOf(n.Keys, e)
		if e != nil && at < 0 && t.marksMerged && onlyRemovesDuplicates(n) {
			return t.markMerged(*n, in.nodes[0], e)
		}
		if e != nil && at < 0 && t.marksLost && t.role == schema.ComparatorRole {
			if t.marksMerged {
				return t.commonSign(*n, in.nodes[0], e)
			}
			t.unmarked = true
		}
		t.lost = t.lost || e != nil && at < 0
		return n, at
	}
	if column < n.FirstCallColumn() {
		return n, -1
	}

	return t.traceCall(n, column)
}
