package blueprint

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/meaning"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/storage/schema"
)

// Two layouts need columns that the file lacks: a reference range in one cell, and a column for each test.

// add appends a column that no heading names, and returns its name.
func (p *proposer) add(name string, t schema.Type) string {
	for p.Column(name) != nil {
		name += "_"
	}
	p.Columns = append(p.Columns, Column{Heading: name, Name: name, Type: t, Added: true, OddCells: t.IsNumeric()})
	return name
}

func (p *proposer) addLimits() {
	number := roomyNumber(schema.TypeInt64)
	p.Measure.RefLow, p.Measure.RefHigh = p.add("ref_low", number), p.add("ref_high", number)
}

func (p *proposer) proposeRange() {
	at := p.index(p.roles.Heading(meaning.Range))
	if at < 0 {
		return
	}
	c := &p.Columns[at]
	c.Name, c.ReadAs, c.Type, c.OddCells = "", AsRange, schema.TypeVarchar, false
	if p.roles.IsGuess(at) {
		c.Guess, c.Examples = true, p.fields[at].Examples()
	}
	p.addLimits()
}

// proposeTests turns a file with a column for each test into a table with a row for each result.
func (p *proposer) proposeTests(tests []meaning.TestColumn) {
	if len(tests) == 0 {
		return
	}
	m := &p.Measure
	p.proposeTime()
	m.Test = p.add("test", schema.TypeVarchar)
	m.Value = p.add("value", roomyNumber(schema.TypeInt64))
	m.Unit = p.add("unit", schema.TypeVarchar)
	hasLimits := func(t meaning.TestColumn) bool { return t.Beside[meaning.Low]+t.Beside[meaning.High] > 0 }
	if slices.ContainsFunc(tests, hasLimits) {
		p.addLimits()
	}

	var cells []string
	columnOf := map[meaning.Role]string{meaning.Unit: m.Unit, meaning.Low: m.RefLow, meaning.High: m.RefHigh}
	for _, t := range tests {
		c := p.use(t.Index, AsTest)
		c.Test = &profile.Test{Columns: map[string]string{}}
		c.Test.Code, c.Test.Unit = meaning.CutUnit(c.Spelled)
		for role, at := range t.Beside {
			c.Test.Columns[p.use(at, BesideTest).Spelled] = columnOf[role]
		}
		cells = append(cells, p.filledCells(t.Index)...)
	}
	p.KeepWords = isMostlyUnreadable(cells)
	p.keepCodesApart()
	for i := range p.fields {
		if c := &p.Columns[i]; c.ReadAs == "" {
			if c.NoTest = p.roles.NoTest(i); c.NoTest == meaning.Unfilled {
				c.Name = ""
			}
		}
	}
}

// keepCodesApart handles headings such as "Neutrophils (%)" and "Neutrophils (G/L)", which differ only in their unit.
func (p *proposer) keepCodesApart() {
	uses := map[string]int{}
	for _, c := range p.Columns {
		if c.Test != nil {
			uses[strings.ToLower(c.Test.Code)]++
		}
	}
	for _, c := range p.Columns {
		if c.Test != nil && uses[strings.ToLower(c.Test.Code)] > 1 {
			c.Test.Code = c.Spelled
		}
	}
}

func (p *proposer) use(at int, as Use) *Column {
	c := &p.Columns[at]
	c.Name, c.ReadAs, c.Spelled = "", as, c.Heading
	if at < len(p.file.Headings) && strings.TrimSpace(p.file.Headings[at]) != "" {
		c.Spelled = strings.TrimSpace(p.file.Headings[at])
	}
	return c
}

// DropUnfilled follows a person's changes. A column that has got a name fills no others, and neither does one whose
// targets have lost their roles. An added column that nothing fills is left out.
func (b *Blueprint) DropUnfilled() {
	m := &b.Measure
	isAdded := func(heading string) bool { return b.Column(heading) != nil && b.Column(heading).Added }
	hasTargets := map[Use]bool{
		AsRange: isAdded(m.RefLow) && isAdded(m.RefHigh),
		AsTest:  isAdded(m.Test) && isAdded(m.Value), BesideTest: isAdded(m.Test) && isAdded(m.Value),
	}
	uses := map[Use]bool{}
	for i := range b.Columns {
		c := &b.Columns[i]
		if c.ReadAs != "" && (c.Name != "" || !hasTargets[c.ReadAs] || c.ReadAs == AsTest && c.Test == nil) {
			name := c.Name
			if c.Keep(); name != "" {
				c.Name = name
			}
		}
		uses[c.ReadAs] = true
	}

	for _, role := range m.Roles() {
		isLimit := role.Column == &m.RefLow || role.Column == &m.RefHigh
		if isAdded(*role.Column) && !uses[AsTest] && (!isLimit || !uses[AsRange]) {
			*role.Column = ""
		}
	}
	b.Columns = slices.DeleteFunc(b.Columns, func(c Column) bool { return c.Added && !b.hasRole(c.Heading) })
}

// tests returns those of a resolved blueprint for its mapping, or nil.
func (b *Blueprint) tests() (all profile.Tests) {
	isBeside := map[string]bool{}
	for _, c := range b.Columns {
		isBeside[c.Spelled] = isBeside[c.Spelled] || c.ReadAs == BesideTest
	}
	for _, c := range b.Columns {
		if c.ReadAs != AsTest {
			continue
		}
		test := profile.Test{Code: c.Test.Code, Unit: c.Test.Unit, Columns: map[string]string{}}
		for from, to := range c.Test.Columns {
			if target := b.Column(to); isBeside[from] && target != nil {
				test.Columns[from] = target.Name
			}
		}
		if b.Measure.Unit == "" {
			test.Unit = ""
		}
		if all == nil {
			all = profile.Tests{}
		}
		all[c.Spelled] = test
	}
	return all
}
