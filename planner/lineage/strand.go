package lineage

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/person"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// No statement shows whether a group has one patient or a thousand, so the plan itself has to find out. A weaver adds
// an identifier and a source for each table that the rows stem from, and takes their extremes in each group:
//
//	SELECT test, AVG(value) FROM labs GROUP BY test
//
//	test  AVG  MIN(patient)  MAX(patient)   the row is
//	GLU   6.1  P1            P9             a total
//	TSH   2.4  P7            P7             P7's, if the sources agree too

// strand is the patient of one table, on the way from its scan to the top of a plan. In each row, its identifier is a
// patient's, subject.Total or NULL for nobody.
type strand struct {
	feeds []bool     // for each column of the plan, whether its values stem from the patient
	who   []somebody // whom a Tracer knows the patient as; nil once that is in doubt

	loose   bool // a Tracer does not see the patient, since only the rows tell whether there is one
	mixed   bool // it is loose in some branches of a union, and a Tracer sees it in others
	grouped bool // some rows may be totals
	own     bool // the patient is that of the row which an UPDATE changes
	framed  bool // it stems from the frame of a window aggregate

	// A grouping gives the strand of its groups an id. The strand of a cell lists the ids of the groups around it, the
	// outermost first. Where such a group has only one patient, the cell has no other.
	id     int
	within []int

	listed  bool // its columns list single values, so they are no totals even if there are several patients
	unnamed bool // its table does not know its patients, and its identifier is always NULL
	closed  bool // it is unnamed, and may be a patient whom readers must not get even within a total

	hashed bool     // the identifier is a pseudonym already
	labels []string // of pseudonyms other than the carried ones
	shared bool     // all sources share the identifier
}

// isPatient reports whether the strand's identifier says whose a row is.
func (s strand) isPatient() bool { return !s.listed && !s.unnamed }

// feedsAny reports whether some of the columns stem from the patient.
func (s strand) feedsAny(columns []int) bool {
	return slices.ContainsFunc(columns, func(c int) bool { return s.feeds[c] })
}

// patient is the value of a strand.
type patient struct{ identifier, source expr.Expr }

// woven is a plan with an identifier and a source for each strand after its own columns.
type woven struct {
	node    logical.Node
	strands []strand
}

func (w woven) width() int { return len(w.node.Fields()) - 2*len(w.strands) }

// patients refers to the strands' columns, in a row in which the plan's first column has the ordinal offset.
func (w woven) patients(offset int) []patient {
	all := make([]patient, len(w.strands))
	first := offset + w.width()
	for i := range all {
		all[i] = patient{textColumn(first + 2*i), textColumn(first + 2*i + 1)}
	}
	return all
}

func textColumn(ordinal int) expr.Expr {
	return &expr.Column{Index: ordinal, Name: "carried", Typ: schema.TypeVarchar}
}

// weaveOnto appends the strands that feed some column to a projection, which it owns.
func weaveOnto(p *logical.Project, strands []strand, values []patient) woven {
	p.Exprs, p.Names = slices.Clip(p.Exprs), slices.Clip(p.Names)
	out := woven{node: p}
	for i, s := range strands {
		if s.own || slices.Contains(s.feeds, true) {
			out.strands = append(out.strands, s)
			p.AddColumn(values[i].identifier, "carried")
			p.AddColumn(values[i].source, "carried")
		}
	}
	return out
}

// weaver adds the strands to a traced plan. It modifies no node.
type weaver struct {
	*Tracer
	cargo Cargo
	// awaitsOwn is set for an UPDATE until the first scan, which is that of the table that it changes.
	awaitsOwn bool

	lastID       int // of a strand
	knownFillers map[planColumn][]schema.Value
	knownOrigins map[logical.Node][][]Origin
}

// strandSteps is what it costs to take a strand through a node, and to compute its columns there.
const strandSteps = 500

func (w *weaver) weave(n logical.Node) woven {
	logical.ChargeNode(w.Steps, n)
	switch n := n.(type) {
	case *logical.Scan:
		return w.fromTable(n, withSubjectOf(w.Current(n.Table), n.Table))
	case *logical.Values:
		return w.fromValues(n)
	case *logical.Join:
		return w.throughJoin(n)
	case *logical.Union:
		return w.throughUnion(n)
	}

	in := w.weave(n.Inputs()[0])
	if len(in.strands) == 0 {
		return woven{node: n}
	}
	w.Steps.Charge(len(in.strands) * (strandSteps + logical.Width(n)))
	switch n := n.(type) {
	case *logical.Project:
		for i, s := range in.strands {
			in.strands[i].feeds = make([]bool, len(n.Exprs))
			for column, e := range n.Exprs {
				in.strands[i].feeds[column] = n.Names[column] != markColumn && s.feedsAny(expr.Columns(e))
			}
		}
		return weaveOnto(&logical.Project{Input: in.node, Exprs: n.Exprs, Names: n.Names}, in.strands, in.patients(0))
	case *logical.Aggregate:
		return w.throughGroups(n, in)
	case *logical.Distinct:
		all := logical.Identity(n.Input)
		return w.throughGroups(&logical.Aggregate{Input: n.Input, Keys: all.Exprs, Names: all.Names}, in)
	case *logical.Window:
		return w.throughWindow(n, in)
	case *logical.Generate:
		arity := n.Generated() - n.Shift()
		for i, s := range in.strands {
			results := slices.Repeat([]bool{s.feedsAny(logical.Ordinals(0, arity))}, n.Generated())
			in.strands[i].feeds = append(results, s.feeds[arity:]...)
		}
	}
	return woven{logical.MapInputs(n, func(logical.Node) logical.Node { return in.node }), in.strands}
}

func (w *weaver) fromValues(n *logical.Values) woven {
	switch {
	case n.Temporary != nil:
		return w.fromTable(n, n.Temporary)
	case n.Source == "" && w.Opaque(n): // the rows of a recursive query
		feeds := slices.Repeat([]bool{true}, len(n.Columns))
		return weaveOnto(logical.Identity(n), []strand{{feeds: feeds, unnamed: true}}, []patient{nobody()})
	}
	return woven{node: n}
}

func nobody() patient { return patient{person.Unknown(), person.Unknown()} }

// fromTable starts a strand for each patient that a row of a table may have.
func (w *weaver) fromTable(n logical.Node, t *schema.Table) woven {
	isOwn := w.awaitsOwn
	w.awaitsOwn = false
	from := w.leaves[n]

	var strands []strand
	var values []patient
	add := func(s strand, identifier, source expr.Expr) {
		s.feeds, s.own = slices.Repeat([]bool{true}, len(n.Fields())), isOwn
		strands, values = append(strands, s), append(values, patient{identifier, source})
	}

	carried, further := t.CarriedPatients(), t.FurtherPatients()
	for i, p := range carried {
		s := strand{loose: true, grouped: t.HasTotals, hashed: true, shared: !p.PerSource}
		if t.OnlyCarries() {
			isCarried := func(label string) bool { return label == subject.CarriedLabel }
			s.labels = slices.DeleteFunc(t.Subject.HashLabels(), isCarried)
		} else if i == 0 && len(further) < len(carried) && t.HasSubject() {
			s.loose, s.grouped, s.who = false, false, from.who
		}
		add(s, person.Column(t, p.Identifier), carriedSource(t, p))
	}

	if t.HasSubject() && w.cargo.Secret != "" && w.cargo.Wanted(t) {
		selected := strand{hashed: t.Subject.Hashes != "", labels: t.Subject.HashLabels(), shared: !t.Subject.PerSource}
		if len(further) == len(carried) {
			s := selected
			s.who = from.who
			add(s, person.Key(person.Identifier(t), nil), hospitalOf(from))
		}
		selected.shared = true // a copy has a source only for its subject
		for _, id := range t.PatientColumns() {
			if id != t.Subject.Column {
				add(selected, person.Key(person.Column(t, id), nil), person.Constant(subject.SeveralSources))
			}
		}
	}
	if t.HasUnnamedPatients() {
		isClosed := w.cargo.IsClosed != nil && w.cargo.IsClosed(t)
		add(strand{unnamed: true, closed: isClosed}, person.Unknown(), person.Unknown())
	}

	if len(strands) == 0 {
		return woven{node: n}
	}
	return weaveOnto(logical.Identity(n), strands, values)
}

// carriedSource returns the source of a carried patient. Within a plan, that of a total is NULL.
func carriedSource(t *schema.Table, p schema.CarriedPatient) expr.Expr {
	if p.Source == 0 {
		return choose(isPatient(person.Column(t, p.Identifier)), person.Constant(subject.SeveralSources), nil)
	}
	source := person.Column(t, p.Source)
	return choose(compare("<>", source, person.Constant(subject.Total)), source, nil)
}

// hospitalOf returns the source of a table's rows, even if all sources share their identifiers.
func hospitalOf(from leaf) expr.Expr {
	if source := sourceOf(from); source != nil {
		return source
	}
	if from.temporary || from.table.IsCopy() && !from.table.IsProtectedOriginal() {
		return person.Constant(subject.SeveralSources)
	}
	return person.Column(from.table, schema.VirtualSourceID)
}

func (w *weaver) throughJoin(n *logical.Join) woven {
	left, right := w.weave(n.Left), woven{node: n.Right}
	if n.Kind.OutputsRight() {
		right = w.weave(n.Right)
	}
	if len(left.strands)+len(right.strands) == 0 {
		return woven{node: n}
	}

	width, added := left.width(), 2*len(left.strands)
	joined := n.With(left.node, right.node, shiftRight(n.On, width, added))
	if !n.Kind.OutputsRight() {
		return woven{joined, left.strands}
	}

	for i, s := range left.strands {
		left.strands[i].feeds = slices.Concat(s.feeds, make([]bool, right.width()))
	}
	for i, s := range right.strands {
		right.strands[i].feeds = slices.Concat(make([]bool, width), s.feeds)
	}
	columns := append(logical.Ordinals(0, width), logical.Ordinals(width+added, right.width())...)
	return weaveOnto(logical.SelectColumns(joined, columns), slices.Concat(left.strands, right.strands),
		slices.Concat(left.patients(0), right.patients(width+added)))
}

// throughUnion lets the branches share their strands, since a row comes from only one of them.
func (w *weaver) throughUnion(n *logical.Union) woven {
	var strands []strand
	branches := make([]woven, len(n.Branches))
	places := make([][]int, len(n.Branches)) // of each branch's strands among the union's
	for i, branch := range n.Branches {
		branches[i] = w.weave(branch)
		for _, s := range branches[i].strands {
			at := closest(strands, places[i], s)
			if at < 0 {
				at, strands = len(strands), append(strands, s)
			}
			strands[at] = strands[at].or(s)
			places[i] = append(places[i], at)
		}
	}
	if len(strands) == 0 {
		return woven{node: n}
	}
	// Once branches share their strands, that of a cell may lie beside another branch's group.
	if len(slices.DeleteFunc(slices.Clone(branches), func(b woven) bool { return len(b.strands) == 0 })) > 1 {
		for i := range strands {
			strands[i].id, strands[i].within = 0, nil
		}
	}

	out := &logical.Union{}
	for i, branch := range branches {
		values := slices.Repeat([]patient{nobody()}, len(strands))
		for j, p := range branch.patients(0) {
			at := places[i][j]
			if strands[at].hashed {
				p.identifier = w.pseudonymOf(branch.strands[j], p)
			}
			values[at] = p
		}
		own := logical.SelectColumns(branch.node, logical.Ordinals(0, branch.width()))
		out.Branches = append(out.Branches, weaveOnto(own, strands, values).node)
	}
	return woven{out, strands}
}

// closest returns the strand that feeds most nearly the same columns as s, or -1 if none has a column in common with
// it. It leaves out those that are taken.
func closest(strands []strand, taken []int, s strand) int {
	best, fewest := -1, 0
	for i, other := range strands {
		common, different := 0, 0
		for column, feeds := range s.feeds {
			if feeds != other.feeds[column] {
				different++
			} else if feeds {
				common++
			}
		}
		isAlike := other.listed == s.listed && other.unnamed == s.unnamed && common > 0
		if isAlike && !slices.Contains(taken, i) && (best < 0 || different < fewest) {
			best, fewest = i, different
		}
	}
	return best
}

// or describes a strand that is s in some rows and other in the rest.
func (s strand) or(other strand) strand {
	s.feeds = slices.Clone(s.feeds)
	for i, feeds := range other.feeds {
		s.feeds[i] = s.feeds[i] || feeds
	}
	if s.who == nil || other.who == nil {
		s.who = nil
	} else {
		s.who = union(s.who, other.who)
	}
	s.mixed = s.mixed || other.mixed || s.loose != other.loose
	s.loose, s.grouped = s.loose || other.loose, s.grouped || other.grouped
	s.hashed, s.shared = s.hashed || other.hashed, s.shared || other.shared
	s.framed, s.closed = s.framed && other.framed, s.closed || other.closed
	s.labels = union(s.labels, other.labels)
	return s
}

// pseudonymOf returns an identifier as a copy carries it. Hashing waits until after the groups, when rows are few.
func (w *weaver) pseudonymOf(s strand, p patient) expr.Expr {
	if s.hashed {
		return p.identifier
	}
	return choose(isPatient(p.identifier), person.Pseudonym(p.identifier, w.cargo.Secret), p.identifier)
}

func isPatient(identifier expr.Expr) expr.Expr {
	return compare("<>", identifier, person.Constant(subject.Total))
}

func isTotal(identifier expr.Expr) expr.Expr {
	return compare("=", identifier, person.Constant(subject.Total))
}

func compare(operator string, operands ...expr.Expr) expr.Expr {
	return &expr.Call{Name: operator, Operands: operands, Typ: schema.TypeBoolean}
}

func anyHolds(conditions ...expr.Expr) expr.Expr {
	if len(conditions) == 1 {
		return conditions[0]
	}
	return &expr.Logic{Op: expr.Or, Operands: conditions}
}

// choose is IF for texts. otherwise may be nil for NULL.
func choose(condition, then, otherwise expr.Expr) expr.Expr {
	if otherwise == nil {
		otherwise = person.Unknown()
	}
	return &expr.Case{Whens: []expr.Expr{condition}, Thens: []expr.Expr{then}, Else: otherwise, Typ: schema.TypeVarchar}
}

func choosePatient(condition expr.Expr, then, otherwise patient) patient {
	return patient{
		choose(condition, then.identifier, otherwise.identifier), choose(condition, then.source, otherwise.source),
	}
}

func not(condition expr.Expr) expr.Expr {
	return &expr.Logic{Op: expr.Not, Operands: []expr.Expr{condition}}
}
