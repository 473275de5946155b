package lineage

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/steps"
)

// Tracer analyzes the plans of one statement. It is not safe for concurrent use.
type Tracer struct {
	// Steps is the budget of the statement, or nil.
	Steps *steps.Budget
	// Label returns the label of the HASH mask that has a key.
	Label func(key string) (label string, ok bool)
	// Opaque reports whether rows that come from no table may hold identifiers.
	Opaque func(*logical.Values) bool
	// Current returns the latest definition of a table, or nil.
	Current func(*schema.Table) *schema.Table
	// Trusted, unless nil, exempts some protected tables from Column.Reveals.
	Trusted func(*schema.Table) bool
	// LeavesCarried leaves the tables whose subject is a carried column to StoreGroups, since any of their rows may be
	// a total.
	LeavesCarried bool

	traced    map[logical.Node][]Column
	same      []somebody // a union-find forest of those whose identifiers a condition equates
	perSource []bool     // valid at its roots
	leaves    map[logical.Node]leaf
}

// Trace describes the columns of a plan that is bound but not optimized. The caller must not modify the result.
func (t *Tracer) Trace(n logical.Node) []Column {
	columns, ok := t.traced[n] // both halves of a FULL JOIN have the same inputs, and so the same people
	if ok {
		return columns
	}
	if t.traced == nil {
		t.traced, t.leaves = map[logical.Node][]Column{}, map[logical.Node]leaf{}
	}

	var in []Column
	for _, input := range n.Inputs() {
		in = append(in, t.Trace(input)...)
	}
	t.traced[n] = t.node(n, in)
	return t.traced[n]
}

// node may modify in, which describes the columns of all inputs.
func (t *Tracer) node(n logical.Node, in []Column) []Column {
	switch n := n.(type) {
	case *logical.Scan:
		return t.table(n, withSubjectOf(t.Current(n.Table), n.Table), n.Columns[:n.Output])
	case *logical.Values:
		return t.values(n)
	case *logical.Project:
		out := t.Exprs(n.Exprs, in)
		if at := slices.Index(n.Names, markColumn); at >= 0 {
			out[at] = Column{}
		}
		return out
	case *logical.Filter:
		t.equate(n.Cond, in)
	case *logical.Join:
		return t.join(n, in)
	case *logical.Union:
		return unite(in, len(in)/len(n.Branches))
	case *logical.Aggregate:
		return t.aggregate(n, in)
	case *logical.Distinct:
		return grouped(in, nil)
	case *logical.Window:
		return t.window(n, in)
	case *logical.Generate:
		arity := n.Generated() - n.Shift()
		return append(slices.Repeat([]Column{computedFrom(in[:arity]...)}, n.Generated()), in[arity:]...)
	}
	return in
}

// withSubjectOf returns a table as AS OF reads it, with the subject that it was given later.
func withSubjectOf(today, then *schema.Table) *schema.Table {
	out := then.WithSubjectOf(today)
	switch {
	case out == then || out.HasSubject():
	case then.HasSubject():
		return then
	default:
		out.Untraced = true
	}
	return out
}

// leaf is a stored or temporary table with a subject, as one node reads it.
type leaf struct {
	table     *schema.Table
	who       []somebody
	temporary bool
}

func (t *Tracer) table(n logical.Node, table *schema.Table, ids []uint32) []Column {
	var who []somebody
	subject := table.Subject
	if t.LeavesCarried && table.Carries(subject.Column) {
		subject = schema.Subject{}
	}
	hasSubject := subject.Column != 0
	if hasSubject || table.Untraced {
		who = t.newPerson(subject.PerSource)
	}
	if hasSubject {
		_, temporary := n.(*logical.Values)
		t.leaves[n] = leaf{table, who, temporary}
	}
	about := who
	if table.Untraced && len(table.PatientColumns()) != 1 { // not all that a row says need be about its subject
		about = union(who, t.newPerson(false))
	}

	out, isGuarded := make([]Column, len(ids)), t.guardedColumns(table)
	for i, id := range ids {
		c, stored := &out[i], table.ColumnByID(id)
		c.about, c.sender = about, id == schema.VirtualSourceID || id == schema.VirtualDeliveryID
		c.guarded = isGuarded(id)
		switch {
		case id == subject.Column:
			c.Kind, c.of = Identifier, who
			c.Labels = subject.HashLabels()
			c.Mixed = len(c.Labels) > 1
		case id == subject.SourceColumn, subject.PerSource && subject.SourceColumn == 0 && id == schema.VirtualSourceID:
			c.Kind, c.of = Source, who
		case id == schema.VirtualPeriodID:
			c.Kind = Period
		case hasSubject && table.Identifies(id),
			hasSubject && stored >= 0 && table.Columns[stored].Name == schema.VirtualSubject, // see namesSame
			table.Untraced && stored >= 0 && mayHoldIdentifiers(table.Columns[stored].Type):
			c.Kind = Derived
		}
	}
	return out
}

func mayHoldIdentifiers(t schema.Type) bool { return t.IsText() || t.IsExact() && t.Scale == 0 }

func (t *Tracer) values(n *logical.Values) []Column {
	if n.Temporary != nil {
		var ids []uint32
		for _, c := range n.Temporary.Columns {
			ids = append(ids, c.ID)
		}
		return t.table(n, n.Temporary, ids)
	}

	out := make([]Column, len(n.Columns))
	if t.Opaque(n) {
		who := t.newPerson(false)
		for i, f := range n.Columns {
			out[i].about = who
			if mayHoldIdentifiers(f.Type) {
				out[i].Kind = Derived
			}
		}
	}
	return out
}

func (t *Tracer) join(n *logical.Join, in []Column) []Column {
	left := t.Trace(n.Left)
	if n.Kind != logical.AntiJoin && n.Kind != logical.NotInJoin {
		t.equate(n.On, in)
	}
	if !n.Kind.OutputsRight() {
		return in[:len(left)]
	}

	if n.Kind != logical.InnerJoin { // the condition does not hold for unmatched rows
		personal := slices.ContainsFunc(left, Column.Personal)
		for i := range in {
			if i >= len(left) {
				in[i].partial = in[i].partial || personal
			} else if in[i].Kind != left[i].Kind {
				in[i].Mixed = true
			}
		}
	}
	return in
}

// equate applies the equalities of a condition. After cohort JOIN labs USING (patient), the cohort's column holds
// identifiers even if its table has no subject.
func (t *Tracer) equate(cond expr.Expr, in []Column) {
	for _, term := range expr.Conjuncts(cond) {
		call, ok := term.(*expr.Call)
		if !ok || call.Name != "=" && call.Name != "<=>" {
			continue
		}
		left, right := comparedColumn(call.Operands[0]), comparedColumn(call.Operands[1])
		if left == nil || right == nil {
			continue
		}

		a, b := &in[left.Index], &in[right.Index]
		if a.Kind == Other {
			a, b = b, a
		}
		switch {
		case a.Kind == Identifier && b.Kind == Identifier:
			t.merge(union(a.of, b.of))
			a.guarded = a.guarded || b.guarded
			b.guarded = a.guarded
		case b.Kind == Other && (a.Kind == Identifier || a.Kind == Source):
			about := union(a.about, b.about)
			*b = *a
			b.about = about
			if left.Typ.IsText() != right.Typ.IsText() { // '007' equals 7
				b.Kind = Derived
			}
		}
	}
}

// comparedColumn returns the column beneath the conversions that a comparison adds, or nil.
func comparedColumn(e expr.Expr) *expr.Column {
	switch e := e.(type) {
	case *expr.Column:
		return e
	case *expr.Cast:
		return comparedColumn(e.Operand)
	case *expr.Call:
		if e.Name == expr.CollationKey {
			return comparedColumn(e.Operands[0])
		}
	}
	return nil
}

func unite(in []Column, width int) []Column {
	out := slices.Repeat([]Column{{Kind: Null}}, width)
	gaps := make([]bool, width)
	for branch := range slices.Chunk(in, max(width, 1)) {
		personal := slices.ContainsFunc(branch, Column.Personal)
		for i, c := range branch {
			gaps[i] = gaps[i] || personal && c.Kind != Identifier && c.Kind != Source
			out[i] = either(out[i], c)
			out[i].partial = out[i].partial || gaps[i]
		}
	}
	return out
}

func (t *Tracer) newPerson(perSource bool) []somebody {
	p := somebody(len(t.same))
	t.same, t.perSource = append(t.same, p), append(t.perSource, perSource)
	return []somebody{p}
}

func (t *Tracer) root(p somebody) somebody {
	for t.same[p] != p {
		p = t.same[p]
	}
	return p
}

func (t *Tracer) merge(people []somebody) {
	into := t.root(people[0])
	for _, p := range people[1:] {
		p = t.root(p)
		t.same[p] = into
		t.perSource[into] = t.perSource[into] || t.perSource[p]
	}
}

// covers reports whether each of some people is known to be one of others.
func (t *Tracer) covers(others, people []somebody) bool {
	return !slices.ContainsFunc(people, func(p somebody) bool {
		return !slices.ContainsFunc(others, func(o somebody) bool { return t.root(o) == t.root(p) })
	})
}

// IsAboutOthers reports whether a column of an UPDATE's plan is about anybody but the changed row's person.
func (t *Tracer) IsAboutOthers(values logical.Node, c Column) bool {
	changed := values
	for len(changed.Inputs()) > 0 {
		changed = changed.Inputs()[0]
	}
	return !t.covers(computedFrom(t.Trace(changed)...).about, c.about)
}

// PerSource reports whether an identifier needs its source to name one person.
func (t *Tracer) PerSource(identifier Column) bool {
	return !identifier.Keyed &&
		slices.ContainsFunc(identifier.of, func(p somebody) bool { return t.perSource[t.root(p)] })
}

// SourceOf returns the ordinal of the column that has an identifier's source, or -1.
func (t *Tracer) SourceOf(identifier Column, columns []Column) int {
	return slices.IndexFunc(columns, func(c Column) bool {
		return c.Kind == Source && (!c.partial || identifier.partial) && t.covers(c.of, identifier.of)
	})
}
