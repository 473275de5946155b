package blueprint

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/meaning"
	"github.com/assaydb/assay/ingest/naming"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Fitting is a file with a new header, and the table that it is sent to.
type Fitting struct {
	Sample   *infer.Sniffed
	Keys     []string // how a mapping addresses each of the sample's columns
	Snapshot *catalog.Snapshot
	Table    *schema.Table   // with the policy under which the sender may change it
	Supplied []string        // the columns that the load fills by itself
	Known    profile.Reading // what a mapping or a person has decided
	Choices  Choices
}

// Fit is how a file fills a table. It is sure if its Question has no doubts.
type Fit struct {
	Reading  profile.Reading
	Question *receipt.Question
	LeftOut  []string // the headings that nobody had decided about, and for which the table has no column
	Empty    []string // the headings that are left out and have no cell, so that a later file must decide about them
	Applies  bool     // otherwise it adds nothing to the matching of names, and the table's policy decides
}

// field is one column of the file while it is being fitted.
type field struct {
	meaning.Column
	key, spelled string

	basis   basis
	target  string        // what a mapping names for it
	test    *profile.Test // instead
	beside  bool          // likewise: it belongs to a test
	isGuess bool
	isEmpty bool // in the whole file
	judged  int  // its index in the blueprint, or -1 if the judge has not seen it
}

// basis says what has decided a field.
type basis uint8

const (
	undecided basis = iota
	byPerson
	byName // it is named like a column of the table
	byJudge
)

type fitter struct {
	*Fitting
	roles     *meaning.Assignment // of the table
	fields    []*field
	plan      *Blueprint // of the file by itself
	displaced []string   // the headings that have a column's name, but lose that column to another
}

// Fit proposes the blueprint of the file by itself, as for a sample, and then gives each role the column that has it in
// the table. Only the columns without a role are paired by their headings.
func (in *Fitting) Fit() (*Fit, error) {
	f := &fitter{Fitting: in, roles: meaning.OfTable(in.Snapshot, in.Table)}
	f.applyKnown()
	if err := f.checkChoices(); err != nil {
		return nil, err
	}
	f.pairNamesakes()
	if err := f.judge(); err != nil {
		return nil, err
	}
	f.pairRoles()
	f.pairParts()
	return f.conclude(), nil
}

// checkChoices refuses a mistyped heading, which would leave its role without a column.
func (f *fitter) checkChoices() error {
	chosen := strings.Join(slices.AppendSeq(slices.Clone(f.Choices.Omit), maps.Values(f.Choices.Roles)), "|")
	var headings []string
	for _, c := range f.fields {
		headings = append(headings, c.spelled)
	}
	for name := range strings.SplitSeq(chosen, "|") {
		isNamed := func(c *field) bool { return dialect.SameName(name, c.Heading) }
		if name != "" && !slices.ContainsFunc(f.fields, isNamed) {
			return errs.New(errs.Invalid, "bad-parameter", "the file has no heading %.60q", name).
				WithHint("choose one of: %s", naming.Abridge(headings))
		}
	}
	return nil
}

// EmptyHeadings returns those under which a file is known to have nothing but empty cells and placeholders.
func EmptyHeadings(file *infer.Sniffed) (headings []string) {
	isFilled := func(cell string) bool { return cell != "" && !meaning.IsPlaceholder(cell) }
	for i, column := range meaning.Fields(file.Headings, file.Rows) {
		isSeenWhole := int64(len(file.Rows)) >= file.Records || file.Columns[i].Nulls >= file.Records-file.Rejected
		if !file.IsPartial && isSeenWhole && !slices.ContainsFunc(column.Cells, isFilled) {
			headings = append(headings, strings.TrimSpace(column.Heading))
		}
	}
	return headings
}

func (f *fitter) applyKnown() {
	empty := EmptyHeadings(f.Sample)
	tests, ofTests := map[string]*profile.Test{}, f.Known.Tests.TestHeadings()
	for heading, test := range f.Known.Tests {
		tests[dialect.HeadingKey(heading)] = &test
	}
	chosen := strings.Split(strings.Join(slices.Collect(maps.Values(f.Choices.Roles)), "|"), "|")

	for i, column := range fieldsOf(f.Sample) {
		c := &field{Column: column, key: f.Keys[i], spelled: strings.TrimSpace(f.Sample.Headings[i]), judged: -1}
		c.isEmpty, f.fields = slices.Contains(empty, c.spelled), append(f.fields, c)
		target, isKnown := f.Known.Columns.Lookup(c.key, c.spelled)
		isNamed := func(heading string) bool { return dialect.SameName(heading, c.Heading) }
		switch key := dialect.HeadingKey(c.spelled); {
		case slices.ContainsFunc(chosen, isNamed):
		case slices.ContainsFunc(f.Choices.Omit, isNamed):
			c.basis = byPerson
		case isKnown:
			c.basis, c.target = byPerson, target
		case ofTests[key]:
			c.basis, c.test, c.beside = byPerson, tests[key], tests[key] == nil
		case f.Table.Column(c.Heading) >= 0:
			c.basis, c.target = byName, f.Table.Columns[f.Table.Column(c.Heading)].Name
		case IsCompanion(f.Table, c.Heading):
			c.basis, c.target = byName, c.Heading
		}
	}

	// Two fields are merged only if a person has named both.
	for _, c := range f.fields {
		takesPlace := func(other *field) bool {
			return other.basis == byPerson && strings.EqualFold(other.target, c.target)
		}
		if c.basis == byName && slices.ContainsFunc(f.fields, takesPlace) {
			c.basis, c.target = undecided, ""
		}
	}
}

// IsCompanion reports whether a heading has the signs or the words of one of a table's columns, as a download has.
func IsCompanion(t *schema.Table, heading string) bool {
	base, _ := schema.SplitCompanionName(heading)
	return base != "" && t.Column(base) >= 0
}

// filling returns the first field that fills a column of the table, or nil.
func (f *fitter) filling(column string) *field {
	for _, c := range f.fields {
		filled := f.Table.FilledColumns(c.target)
		if s, ok := f.Table.ParseSpecimenTarget(c.target); ok {
			filled = []string{s.Column}
		}
		if column != "" && hasName(filled, column) {
			return c
		}
	}
	return nil
}

func (f *fitter) isUnfilled(column string) bool {
	return column != "" && !hasName(f.Supplied, column) && f.filling(column) == nil
}

func hasName(names []string, name string) bool {
	return slices.ContainsFunc(names, func(other string) bool { return strings.EqualFold(name, other) })
}

func (f *fitter) pairNamesakes() {
	var open []*field
	var columns []meaning.Column
	for _, c := range f.fields {
		if c.basis == undecided {
			open, columns = append(open, c), append(columns, c.Column)
		}
	}
	var unfilled []string
	for _, c := range f.Table.Columns {
		if f.isUnfilled(c.Name) && !f.Table.IsCompanion(c) && !c.IsCarried() {
			unfilled = append(unfilled, c.Name)
		}
	}
	for i, column := range meaning.Namesakes(columns, f.roles, unfilled) {
		open[i].basis, open[i].target = byJudge, column
	}
}

// roleOf returns the role of the table's column that a field fills.
func (f *fitter) roleOf(c *field) meaning.Role {
	if _, _, isRange := f.Table.RangeColumns(c.target); isRange {
		return meaning.Range
	}
	if _, isSpecimen := f.Table.ParseSpecimenTarget(c.target); isSpecimen {
		return meaning.Specimen
	}
	if at := f.Table.Column(c.target); at >= 0 {
		return f.roles.RoleOf(f.Table.Columns[at].Name)
	}
	return meaning.NoRole
}

// takesTests reports whether the table has a row for each result, so that a wide file can fill it.
func (f *fitter) takesTests() bool {
	result := profile.ResultColumns(f.Snapshot, f.Table)
	return f.Table.Column(result.Test) >= 0 && f.Table.Column(result.Value) >= 0
}

// judge proposes the blueprint of the fields that may still get a role. A role that a person has decided stands. A
// column's name is only evidence: "patient" may hold surnames beside an "MRN".
func (f *fitter) judge() (err error) {
	sample, choices := *f.Sample, f.Choices
	sample.Columns, sample.Headings, sample.Rows = nil, nil, make([][]string, len(f.Sample.Rows))
	choices.Roles, choices.Omit = maps.Collect(maps.All(f.Choices.Roles)), nil
	for i, c := range f.fields {
		role := f.roleOf(c)
		if c.basis != undecided && role == meaning.NoRole && c.test == nil && !c.beside {
			continue
		}
		name := roleName(role)
		if _, isChosen := choices.Roles[name]; name != "" && c.basis == byPerson && !isChosen {
			choices.Roles[name] = c.Heading
		}
		c.judged = len(sample.Columns)
		sample.Columns = append(sample.Columns, f.Sample.Columns[i])
		sample.Headings = append(sample.Headings, f.Sample.Headings[i])
		for row, cell := range c.Cells {
			sample.Rows[row] = append(sample.Rows[row], cell)
		}
	}

	switch {
	case !f.takesTests():
		choices.Layout = WideLayout
	case f.isWide():
		choices.Layout = LongLayout
	}
	if f.plan, err = choices.Propose(&sample); err != nil {
		return err
	}

	// The table has settled the layout: without a column of tests, the headings must be the tests.
	hasNoTest := f.plan.judged.Heading(meaning.Test) == "" || f.plan.judged.Wideness() != meaning.NotWide
	if choices.Layout == "" && !f.plan.HasMeasure() && hasNoTest && f.isUnfilled(f.roles.Heading(meaning.Value)) {
		choices.Layout = LongLayout
		if f.plan, err = choices.Propose(&sample); err != nil {
			return err
		}
		f.plan.Questions = append(f.plan.Questions, Question{Role: "layout"})
	}
	return nil
}

// fieldOf returns the field that has a heading of the blueprint, or nil.
func (f *fitter) fieldOf(heading string) *field {
	at := slices.IndexFunc(f.fields, func(c *field) bool {
		return c.judged >= 0 && dialect.SameName(c.Heading, heading)
	})
	if at < 0 || heading == "" || f.plan.Column(heading).Added {
		return nil
	}
	return f.fields[at]
}

// holderOf returns the field to which the judge gives a role, or nil.
func (f *fitter) holderOf(role meaning.Role) *field {
	judged := f.plan.judged
	if heading, isChosen := f.Choices.Roles[roleName(role)]; isChosen {
		return f.fieldOf(heading)
	}
	switch holder := judged.Heading(role); {
	case role == meaning.Patient && holder == "":
		return f.fieldOf(judged.LikeliestPatient())
	case role != meaning.ResultID || !f.Table.HasKey() || judged.Named(role) == "":
		return f.fieldOf(holder)
	case len(f.plan.Key) == 0 || f.plan.Key[0] != holder || len(f.plan.Key) > len(f.Table.KeyOrdinals()):
		return nil // as a key it would merge results
	default:
		return f.fieldOf(holder)
	}
}

func (f *fitter) assign(c *field, target string) {
	c.basis, c.target = byJudge, target
	judged := f.plan.judged
	hasRole := judged.RoleOf(c.Heading) != meaning.NoRole || f.plan.Columns[c.judged].PartOf != "" ||
		c.Heading == judged.ClockOfTime()
	c.isGuess = !hasRole || judged.IsGuess(c.judged)
}

func (f *fitter) pairRoles() {
	for role := meaning.Patient; role < meaning.Specimen; role++ {
		column, c := f.roles.Heading(role), f.holderOf(role)
		if column == "" || c == nil || c.basis != undecided {
			continue
		}
		if rival := f.filling(column); rival != nil && rival.basis != byPerson {
			rival.basis, rival.target = undecided, ""
			f.displaced = append(f.displaced, rival.spelled)
		}
		if f.isUnfilled(column) {
			f.assign(c, column)
		}
	}
}

// pairParts places the fields that fill no column by themselves.
func (f *fitter) pairParts() {
	low, high := f.roles.Heading(meaning.Low), f.roles.Heading(meaning.High)
	clock := f.plan.judged.ClockOfTime()
	for _, c := range f.fields {
		if c.judged < 0 || c.basis != undecided {
			continue
		}
		planned := f.plan.Columns[c.judged]
		whole := f.fieldOf(planned.PartOf)
		if c.Heading == clock {
			whole = f.holderOf(meaning.Time)
		}
		switch {
		case whole != nil && f.Table.Column(whole.target) >= 0:
			if f.Table.Columns[f.Table.Column(whole.target)].Type.Kind != schema.Date {
				f.assign(c, whole.target)
			}
		case planned.ReadAs == AsRange && f.isUnfilled(low) && f.isUnfilled(high):
			f.assign(c, dialect.RangeTarget(low, high))
		case planned.ReadAs == AsTest:
			f.pairTest(c, planned)
		}
	}

	f.pairFlags()
	f.pairSpecimen()
}

// pairSpecimen makes a specimen that divides the tests a part of their names. Any other only fills the table's column.
func (f *fitter) pairSpecimen() {
	test, column := f.roles.Heading(meaning.Test), f.roles.Heading(meaning.Specimen)
	if !f.isUnfilled(column) {
		column = ""
	}
	if c := f.fieldOf(f.plan.Specimen); test != "" && c != nil && c.basis != byPerson && c.test == nil {
		f.assign(c, f.plan.SpecimenTarget(test, cmp.Or(c.target, column)))
	} else if c := f.fieldOf(f.plan.judged.PlainSpecimen()); column != "" && c != nil && c.basis == undecided {
		c.basis, c.target = byJudge, column
	}
}

func (f *fitter) pairTest(c *field, planned Column) {
	m := f.plan.Measure
	columns := map[string]string{
		m.Unit: f.roles.Heading(meaning.Unit), m.RefLow: f.roles.Heading(meaning.Low),
		m.RefHigh: f.roles.Heading(meaning.High),
	}
	c.basis, c.isGuess = byJudge, planned.Guess
	c.test = &profile.Test{Code: planned.Test.Code, Unit: planned.Test.Unit, Columns: map[string]string{}}
	if columns[m.Unit] == "" && c.test.Unit != "" { // or two hospitals' units would share a code
		c.test.Code, c.test.Unit = c.spelled, ""
	}
	for heading, added := range planned.Test.Columns {
		for _, beside := range f.fields {
			if beside.spelled == heading && columns[added] != "" && (beside.basis != byPerson || beside.beside) {
				beside.basis, beside.target, beside.beside = byJudge, "", true
				c.test.Columns[heading] = columns[added]
			}
		}
	}
}

// pairFlags gives each flag of a wide file to the test on its left. As a column of the line, it would mark them all.
func (f *fitter) pairFlags() {
	at := slices.IndexFunc(f.Table.Columns, func(c schema.Column) bool { return meaning.NamesFlag(c.Name) })
	var left *field
	for _, c := range f.fields {
		if c.test != nil {
			left = c
		}
		isFlag := c.test == nil && c.basis != byPerson && meaning.NamesFlag(c.spelled)
		if isFlag && at >= 0 && left != nil && left.basis == byJudge {
			c.basis, c.target, c.beside = byJudge, "", true
			left.test.Columns[c.spelled] = f.Table.Columns[at].Name
		}
	}
}

func (f *fitter) has(basis basis) bool {
	return slices.ContainsFunc(f.fields, func(c *field) bool { return c.basis == basis })
}

func (f *fitter) isWide() bool {
	return slices.ContainsFunc(f.fields, func(c *field) bool { return c.test != nil })
}

func (f *fitter) conclude() *Fit {
	fit := &Fit{Reading: profile.Reading{Columns: profile.ColumnMap{}, Tests: profile.Tests{}}}
	isRenamed, isWide := f.has(byJudge), f.isWide()
	refusesOthers := f.Table.EffectivePolicy().Columns == schema.ColumnsRefuse
	_, hasMeasure := measure.Of(f.Snapshot, f.Table)
	fit.Applies = isRenamed || isWide || hasMeasure && refusesOthers && (f.has(byName) || f.has(byPerson))

	// A column that is added to a table with tests would be repeated on each result of its line. And another
	// hospital's export must not bring patients' names into a table that has none, even if the table takes new columns.
	var leftOut []*field
	for _, c := range f.fields {
		identifies := isRenamed && c.judged >= 0 && f.plan.Columns[c.judged].Identifies != ""
		if c.basis == undecided && (refusesOthers || isWide || identifies || f.Table.Column(c.Heading) >= 0) {
			c.basis = byPerson
			leftOut, fit.LeftOut = append(leftOut, c), append(fit.LeftOut, c.spelled)
		}
	}
	for _, c := range f.fields {
		isMerged := slices.ContainsFunc(f.fields, func(o *field) bool { return o != c && o.target == c.target })
		switch {
		case c.test != nil:
			fit.Reading.Tests[c.spelled] = *c.test
		case c.beside, c.basis == undecided, c.basis == byName && !isMerged:
		case c.target == "":
			if fit.Reading.Columns[c.key] = nil; c.isEmpty {
				fit.Empty = append(fit.Empty, c.spelled)
			}
		default:
			fit.Reading.Columns[c.key] = &c.target
		}
	}

	fit.Question = f.show()
	fit.Question.Columns = fit.Reading.String()
	f.addDoubts(fit.Question, leftOut)
	return fit
}
