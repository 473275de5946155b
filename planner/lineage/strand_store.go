package lineage

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/person"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// Placement says in which pairs of carried columns a table stores the patients that only the rows can tell. The zero
// value stores none.
type Placement struct {
	// first has the strands that share the first pair, in which each row gets the first of their patients. That is
	// possible only if the carried patient is the table's subject.
	first   []int
	further map[int]int // from a strand to the number of its own pair
}

// IsZero reports whether the rows need nothing added.
func (p Placement) IsZero() bool { return len(p.first)+len(p.further) == 0 }

// loom holds the strands at the top of a plan that is about to be stored.
type loom struct {
	*weaver
	rows     *logical.Project // the plan's own columns, and then each strand's pseudonym and source
	width    int              // of its own
	columns  []Column         // describes those
	strands  []strand
	patients []patient
	changed  expr.Expr // for an UPDATE, whether it changes the row; otherwise nil
}

func (t *Tracer) newLoom(rows logical.Node, cargo Cargo, isUpdate bool) *loom {
	columns := t.Trace(rows)
	w := &weaver{
		Tracer: t, cargo: cargo, awaitsOwn: isUpdate,
		knownFillers: map[planColumn][]schema.Value{}, knownOrigins: map[logical.Node][][]Origin{},
	}
	top := w.weave(rows)
	values := top.patients(0)
	for i, s := range top.strands {
		values[i].identifier = w.pseudonymOf(s, values[i])
	}
	l := &loom{weaver: w, width: top.width(), columns: columns, strands: top.strands, patients: top.patients(0)}
	l.rows = logical.SelectColumns(top.node, logical.Ordinals(0, l.width))
	weaveOnto(l.rows, top.strands, values)

	if isUpdate {
		l.changed = logical.ColumnRefs(rows)[l.width-1]
	}
	for i, s := range l.strands {
		l.strands[i].loose = !s.own && (s.loose || isUpdate)
	}
	l.mergeGroupsIntoCells()
	return l
}

// mergeGroupsIntoCells saves the columns for the strand of a group that has strands of cells. Each cell gets the
// group's value where the group is one patient's, or where no row has fed the cell.
func (l *loom) mergeGroupsIntoCells() {
	isMerged := make([]bool, len(l.strands))
	for i, cell := range l.strands {
		for _, id := range slices.Backward(cell.within) {
			at := slices.IndexFunc(l.strands, func(s strand) bool { return s.id == id })
			if at < 0 || !l.strands[at].loose {
				continue
			}
			own, group := l.patients[i], l.patients[at]
			isGroups := anyHolds(isPatient(group.identifier), compare("is null", own.identifier))
			l.patients[i], isMerged[at] = choosePatient(isGroups, group, own), true
			break
		}
	}

	for i, merged := range slices.Backward(isMerged) {
		if merged {
			l.strands, l.patients = slices.Delete(l.strands, i, i+1), slices.Delete(l.patients, i, i+1)
		}
	}
}

// loosenUnlessOnePatient guards a plan that Store has found traced, and of whose rows it has thus carried one patient.
// Two strands of such a row may still be two patients: the sides of a FULL JOIN, or those of a join by the bare number,
// which takes the patients of two hospitals for one. Then all of them are carried.
func (l *loom) loosenUnlessOnePatient(rows logical.Node) {
	isUnseen := func(s strand) bool { return s.loose && !s.mixed || !s.isPatient() }
	named := slices.DeleteFunc(slices.Clone(l.strands), isUnseen)
	if len(named) < 2 {
		return
	}
	isAnother := func(s strand) bool {
		return s.mixed || !l.covers(s.who, named[0].who) || !l.covers(named[0].who, s.who)
	}
	joinsBare := slices.ContainsFunc(l.BareUses(rows), func(u BareUse) bool { return u.Verb == "joining" })
	if joinsBare || slices.ContainsFunc(named, isAnother) {
		for i, s := range l.strands {
			l.strands[i].loose = s.loose || s.isPatient()
		}
	}
}

// finds reports whether a row that is written passes a condition.
func (l *loom) finds(conditions ...expr.Expr) (bool, error) {
	if l.changed != nil {
		conditions = append(conditions, l.changed)
	}
	matching := &logical.Filter{Input: l.rows, Cond: logical.And(conditions...)}
	probe := &logical.Project{Input: matching}
	probe.AddColumn(person.Unknown(), "found")
	return l.cargo.Finds(probe)
}

// isNew is true in the rows in which a strand has a patient who is none of some others.
func (l *loom) isNew(i int, others []patient) expr.Expr {
	p := l.patients[i]
	terms := []expr.Expr{isPatient(p.identifier)}
	for _, other := range others {
		same := compare("=", p.identifier, other.identifier)
		if !l.strands[i].shared {
			isAnywhere := compare("=", other.source, person.Constant(subject.SeveralSources))
			same = logical.And(same, anyHolds(compare("<=>", p.source, other.source), isAnywhere))
		}
		terms = append(terms, not(compare("is true", same)))
	}
	return logical.And(terms...)
}

// place gives the table the columns that its rows need. isClosing says that the table is untraced in any case, so that
// nothing is gained by examining the rows.
func (l *loom) place(into *schema.Table, isClosing bool) (p Placement, gaps Gaps, err error) {
	var loose []int
	var known []patient // whom the rows name already
	for i, s := range l.strands {
		switch {
		case !s.loose && s.isPatient():
			known = append(known, l.patients[i])
		case s.loose && s.isPatient():
			loose = append(loose, i)
		}
	}
	examines := l.cargo.Finds != nil && !isClosing
	if examines {
		if gaps.Untraced, err = l.whyUnnamed(); err != nil {
			return p, gaps, err
		}
		examines = gaps.Untraced == ""
	}

	// An UPDATE may run every month, and must not add columns each time.
	if l.changed != nil && examines {
		if loose, err = l.withNewPatients(loose, known, false); err != nil {
			return p, gaps, err
		}
	}
	first := into.Column(schema.CarriedSubject)
	hadFirst := first >= 0 && (l.changed != nil || l.columns[first].Kind != Null)
	if len(loose) > 0 && l.placeFirst(into, loose, hadFirst) {
		p.first, known = loose, append(known, l.firstOf(into, loose))
		if !hadFirst {
			loose = loose[1:]
		}
	}
	if l.changed != nil && examines {
		if loose, err = l.withNewPatients(loose, known, true); err != nil {
			return p, gaps, err
		}
	}

	unplaced := l.placeFurther(into, loose, &p)
	if len(unplaced) == 0 || !examines {
		return p, gaps, nil
	}
	for i := range p.further {
		known = append(known, l.patients[i])
	}
	if unplaced, err = l.withNewPatients(unplaced, known, false); len(unplaced) > 0 {
		gaps.Untraced = "some rows stem from a single patient whom the table has no column for"
		gaps.Totals = slices.ContainsFunc(unplaced, func(i int) bool {
			return l.strands[i].grouped && len(l.strands[i].labels) == 0
		})
	}
	return p, gaps, err
}

// whyUnnamed says why no carried column can name the patients of some row, or returns "".
func (l *loom) whyUnnamed() (string, error) {
	for i, s := range l.strands {
		if s.loose && s.unnamed {
			return "some values come from rows that do not name their patients", nil
		}
		if s.loose && s.listed {
			if found, err := l.finds(isTotal(l.patients[i].identifier)); found || err != nil {
				return "some rows list the values of several patients", err
			}
		}
	}
	return "", nil
}

// withNewPatients returns those of some strands that have a patient beyond the known ones in some row. With
// accumulate, the patients of each such strand count as known for the next.
func (l *loom) withNewPatients(strands []int, known []patient, accumulate bool) (found []int, _ error) {
	if len(strands) > 1 { // most statements have none, which one query shows
		var conditions []expr.Expr
		for _, i := range strands {
			conditions = append(conditions, l.isNew(i, known))
		}
		if isAny, err := l.finds(anyHolds(conditions...)); !isAny || err != nil {
			return nil, err
		}
	}
	for _, i := range strands {
		isNew, err := l.finds(l.isNew(i, known))
		if err != nil {
			return nil, err
		}
		if isNew {
			found = append(found, i)
		}
		if isNew && accumulate {
			known = append(slices.Clip(known), l.patients[i])
		}
	}
	return found, nil
}

// placeFirst makes the first carried patient the subject of a table that has no other, and reports whether it is.
func (l *loom) placeFirst(into *schema.Table, loose []int, hadFirst bool) bool {
	if into.ShowsSubject() {
		return false
	}
	identifier := l.cargo.Place(schema.CarriedSubject)
	if identifier < 0 {
		return false
	}
	// If other rows have no source, a column for it would hide them all when any hospital declines.
	source := into.Column(schema.CarriedSource)
	if !into.HasSubject() && !hadFirst {
		source = l.cargo.Place(schema.CarriedSource)
	}

	if !into.HasSubject() {
		into.Subject = schema.Subject{Column: into.Columns[identifier].ID}
		if source >= 0 && !slices.ContainsFunc(loose, func(i int) bool { return l.strands[i].shared }) {
			into.Subject.PerSource, into.Subject.SourceColumn = true, into.Columns[source].ID
		}
	}
	into.Subject = into.Subject.WithHashLabels(subject.CarriedLabel)
	for _, i := range loose {
		into.Subject = into.Subject.WithHashLabels(l.strands[i].labels...)
	}
	return true
}

// placeFurther gives each strand a pair of its own, and returns those that get none.
func (l *loom) placeFurther(into *schema.Table, strands []int, p *Placement) (unplaced []int) {
	number := 2
	if l.changed != nil { // the row keeps the patients that it has
		number += len(into.FurtherPatients())
	}
	for _, i := range strands {
		identifier, source := schema.CarriedNames(number)
		isMatched := len(l.strands[i].labels) == 0 || len(p.first) > 0 // only the subject has labels
		if !isMatched || !into.HasSubject() || number > schema.MaxCarriedPatients ||
			l.cargo.Place(identifier) < 0 || l.cargo.Place(source) < 0 {
			unplaced = append(unplaced, i)
			continue
		}
		if p.further == nil {
			p.further = map[int]int{}
		}
		p.further[i] = number
		number++
	}
	return unplaced
}

// stored returns a column of the table as the plan has it, or NULL if it is new.
func (l *loom) stored(into *schema.Table, name string) expr.Expr {
	at, columns := into.Column(name), l.width
	if l.changed != nil {
		columns = l.cargo.updated
	}
	if at < 0 || at >= columns {
		return person.Unknown()
	}
	return textColumn(at)
}

// valueOf returns a strand as a pair of the table's columns must hold it.
func (l *loom) valueOf(into *schema.Table, i int) patient {
	p := l.patients[i]
	countsSources := into.Subject.PerSource || !into.OnlyCarries()
	if l.strands[i].shared && countsSources {
		p.source = choose(isPatient(p.identifier), person.Constant(subject.SeveralSources), p.source)
	}
	return p
}

// firstOf returns the value for the first pair: the patient that it has, or else the first of some strands.
func (l *loom) firstOf(into *schema.Table, strands []int) patient {
	all := []patient{{l.stored(into, schema.CarriedSubject), l.stored(into, schema.CarriedSource)}}
	for _, i := range strands {
		all = append(all, l.valueOf(into, i))
	}

	identifier, source := &expr.Case{Typ: schema.TypeVarchar}, &expr.Case{Typ: schema.TypeVarchar}
	add := func(c *expr.Case, when, then expr.Expr) {
		c.Whens, c.Thens = append(c.Whens, when), append(c.Thens, then)
	}
	for _, p := range all {
		add(identifier, isPatient(p.identifier), p.identifier)
		add(source, isPatient(p.identifier), p.source)
	}
	for _, p := range all { // a total, or a hospital's row without an identifier
		add(identifier, isTotal(p.identifier), p.identifier)
		add(source, compare("is not null", p.source), p.source)
	}
	identifier.Else, source.Else = person.Unknown(), person.Constant(subject.Total)
	return patient{identifier, source}
}

// write returns the plan's own columns with the values of a placement. A column that the table has gained is appended.
func (l *loom) write(into *schema.Table, p Placement) *logical.Project {
	out := logical.SelectColumns(l.rows, logical.Ordinals(0, l.width))
	for _, c := range into.Columns[min(l.width, len(into.Columns)):] {
		out.AddColumn(person.Unknown(), c.Name)
	}
	set := func(name string, value expr.Expr) {
		at := into.Column(name)
		if at >= 0 && l.changed != nil {
			out.Exprs[at] = choose(l.changed, value, out.Exprs[at])
		} else if at >= 0 {
			out.Exprs[at] = value
		}
	}

	namesPatients := slices.ContainsFunc(l.strands, func(s strand) bool { return !s.loose && s.isPatient() })
	if len(p.first) > 0 {
		first := l.firstOf(into, p.first)
		set(schema.CarriedSubject, first.identifier)
		set(schema.CarriedSource, first.source)
	} else if !namesPatients && into.Column(schema.CarriedSubject) >= 0 {
		// The subtotals of a ROLLUP by patient have no subject, and must stay when a hospital declines.
		hasNobody := compare("is null", l.stored(into, schema.CarriedSubject))
		source := l.stored(into, schema.CarriedSource)
		set(schema.CarriedSource, choose(hasNobody, person.Constant(subject.Total), source))
	}
	for i, number := range p.further {
		identifier, source := schema.CarriedNames(number)
		set(identifier, l.valueOf(into, i).identifier)
		set(source, l.valueOf(into, i).source)
	}
	return out
}

// hasTotals reports whether some rows that are written may be totals.
func (l *loom) hasTotals() bool {
	return slices.ContainsFunc(l.strands, func(s strand) bool { return s.loose && s.grouped })
}

// StoreGroups follows Store. It gives a table the patients of the rows that stem from groups, or from copies that only
// carry their patients, and returns the rows with them. found is what Store has returned.
func (t *Tracer) StoreGroups(
	into *schema.Table, rows logical.Node, cargo Cargo, found Gaps,
) (_ logical.Node, _ Gaps, err error) {
	defer t.Steps.Begin().End(&err)
	l := t.newLoom(rows, cargo, false)
	if found.Untraced == "" {
		l.loosenUnlessOnePatient(rows)
	}
	if !slices.ContainsFunc(l.strands, func(s strand) bool { return s.loose }) {
		return rows, Gaps{}, nil
	}
	p, gaps, err := l.place(into, found.Untraced != "" && into.PatientColumns() == nil)
	if err != nil || p.IsZero() && len(into.Columns) == l.width && into.Column(schema.CarriedSubject) < 0 {
		return rows, gaps, err
	}
	gaps.HasTotals = l.hasTotals()
	return l.write(into, p), gaps, nil
}

// PlaceUpdate is StoreGroups for the definition of a table that an UPDATE changes. rows has the table's columns, and
// last whether the row is changed. copies reports whether any new value stems from the patients of another row.
func (t *Tracer) PlaceUpdate(
	into *schema.Table, rows logical.Node, cargo Cargo,
) (p Placement, copies bool, gaps Gaps, err error) {
	defer t.Steps.Begin().End(&err)
	cargo.updated = len(into.Columns)
	l := t.newLoom(rows, cargo, true)
	p, gaps, err = l.place(into, into.HasUnnamedPatients())
	gaps.HasTotals = l.hasTotals()
	return p, slices.ContainsFunc(l.strands, func(s strand) bool { return s.loose }), gaps, err
}

// StoreUpdate applies the result of PlaceUpdate to a plan of the same form.
func (t *Tracer) StoreUpdate(into *schema.Table, rows logical.Node, cargo Cargo, p Placement) logical.Node {
	cargo.updated = len(into.Columns)
	return t.newLoom(rows, cargo, true).write(into, p)
}

// HasPatients reports whether some row of a plan stems from a single patient.
func (t *Tracer) HasPatients(rows logical.Node, cargo Cargo) (_ bool, err error) {
	defer t.Steps.Begin().End(&err)
	if slices.ContainsFunc(t.Trace(rows), Column.Personal) {
		return true, nil
	}
	l := t.newLoom(rows, cargo, false)
	if why, err := l.whyUnnamed(); why != "" || err != nil {
		return true, err
	}
	var named []expr.Expr
	for _, p := range l.patients {
		named = append(named, isPatient(p.identifier))
	}
	if len(named) == 0 {
		return false, nil
	}
	return l.finds(anyHolds(named...))
}
