package blueprint

import (
	"regexp"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/meaning"
	"github.com/assaydb/assay/storage/schema"
)

// The layouts of a table for a file that may have a column for each test.
const (
	LongLayout = "long" // a row for each result
	WideLayout = "wide" // the file's own columns
)

// Propose returns the blueprint that suits a file. chosen has the headings of the roles that a person has decided, or
// "" if no column is to have one. layout is empty unless a person has chosen one.
func Propose(file *infer.Sniffed, chosen map[meaning.Role]string, layout string) *Blueprint {
	b := &Blueprint{}
	for _, c := range file.Columns {
		b.Columns = append(b.Columns, Column{Heading: c.Name, Name: c.Name, Type: c.Type, OddCells: c.OddCells})
	}
	declared := map[meaning.Role]string{}
	for role, heading := range chosen {
		if role == meaning.Tests {
			declared[role] = strings.Join(b.headingsIn(heading), "|")
		} else if c := b.Column(heading); c != nil {
			declared[role] = c.Heading
		} else if heading == "" {
			declared[role] = meaning.NoColumn
		}
	}
	p := proposer{Blueprint: b, file: file, fields: fieldsOf(file)}
	p.roles = meaning.Assign(p.fields, declared)
	b.judged = p.roles

	b.Patient = p.roles.Named(meaning.Patient)
	if declared[meaning.Tests] != "" && layout == "" {
		layout = LongLayout
	}
	wideness := p.roles.Wideness()
	isWide := wideness != meaning.NotWide
	switch {
	case layout == LongLayout && (isWide || p.roles.Heading(meaning.Test) == "" || declared[meaning.Tests] != ""),
		layout == "" && wideness >= meaning.ProbablyWide:
		p.proposeTests(p.roles.TestColumns(func(i int) bool {
			return file.Columns[i].Type.IsNumeric() && file.Columns[i].Nulls < file.Records-file.Rejected
		}))
	case !isWide:
		p.proposeMeasure()
	}
	if b.HasMeasure() {
		b.Specimen, b.NamesBlood = p.roles.Heading(meaning.Specimen), p.roles.NamesBlood()
	}
	p.proposeKey()
	if layout == "" && isWide && wideness != meaning.SurelyWide {
		p.askLayout()
	}
	for i := range file.Columns {
		if b.Columns[i].ReadAs == "" {
			p.proposeColumn(i)
		}
	}
	p.ask(isWide)
	if _, isAnswered := chosen[meaning.Tests]; !isAnswered {
		p.askTests()
	}
	if c := b.Column(b.Measure.Time); c != nil && c.Type.Kind == schema.Date && p.roles.Heading(meaning.Clock) == "" {
		b.Measure.TimeZone = "UTC" // in another, a day would begin on the one before for those who ask in UTC
	}
	b.LeaveRoom()
	return b
}

// fieldsOf returns the sampled cells of a file by column, under the names that a load gives them.
func fieldsOf(file *infer.Sniffed) []meaning.Column {
	var names []string
	for _, c := range file.Columns {
		names = append(names, c.Name)
	}
	return meaning.Fields(names, file.Rows)
}

// headingsIn returns the headings of the columns in a list with | between them.
func (b *Blueprint) headingsIn(list string) (headings []string) {
	for name := range strings.SplitSeq(list, "|") {
		if c := b.Column(strings.TrimSpace(name)); c != nil {
			headings = append(headings, c.Heading)
		}
	}
	return headings
}

type proposer struct {
	*Blueprint
	file   *infer.Sniffed
	fields []meaning.Column
	roles  *meaning.Assignment
}

func (p *proposer) index(heading string) int {
	return slices.IndexFunc(p.Columns, func(c Column) bool { return c.Heading == heading })
}

func (p *proposer) filledCells(column int) []string {
	return slices.DeleteFunc(slices.Clone(p.fields[column].Cells), func(cell string) bool {
		return cell == "" || meaning.IsPlaceholder(cell)
	})
}

func (p *proposer) proposeMeasure() {
	m, found := p.roles.Measure()
	if !found || p.Patient+m.Time+m.Unit == "" { // a code with a number may be any list
		return
	}
	p.Measure = m
	p.proposeTime()
	for _, part := range append(p.roles.ValueParts(), p.roles.Heading(meaning.Sign)) {
		p.join(part, m.Value)
	}
	p.proposeRange()
	value := p.index(m.Value)
	p.KeepWords = p.Columns[value].Type.IsText() && isMostlyUnreadable(p.filledCells(value))
}

func (p *proposer) proposeTime() {
	p.Measure.Time = p.roles.Heading(meaning.Time)
	if at := p.index(p.Measure.Time); at >= 0 && !p.likelyType(at).IsTemporal() { // no load could read it
		p.Measure.Time = ""
	}
	p.join(p.roles.Heading(meaning.Clock), p.Measure.Time)
}

func (p *proposer) join(part, whole string) {
	if c := p.Column(part); c != nil && whole != "" {
		c.Name, c.PartOf = whole, whole
	}
}

var (
	numberCell = regexp.MustCompile(`^[<>=≤≥ ]*-?[\d.,]+$`)
	digitCell  = regexp.MustCompile(`\d`)
	// dateCell matches the dates that a declared column reads, at least with the help of the file's period.
	dateCell    = regexp.MustCompile(`^\d{1,4}[-./](\d\d?|\pL{3})[-./]\d{2,4}([ T][\d:.]+( ?[AP]M)?(Z|[-+][\d:]+)?)?$`)
	compactCell = regexp.MustCompile(`^(19|20)\d{6}(\d{4}|\d{6})?$`)
	timedCell   = regexp.MustCompile(`:|^\d{12}`)
	tooFineCell = regexp.MustCompile(`:\d\d\.\d{7}`)
)

func count(cells []string, pattern *regexp.Regexp) (n int) {
	for _, cell := range cells {
		if pattern.MatchString(cell) {
			n++
		}
	}
	return n
}

// isMostlyUnreadable reports whether a load would take the cells of a numeric column for those of another.
func isMostlyUnreadable(cells []string) bool {
	numbers := count(cells, numberCell)
	return 10*numbers < len(cells) || 2*numbers < count(cells, digitCell)
}

func (p *proposer) proposeColumn(i int) {
	c := &p.Columns[i]
	isText := c.Type.IsText()
	c.Type = p.likelyType(i)
	if c.Type.IsTemporal() && slices.ContainsFunc(p.fields[i].Cells, tooFineCell.MatchString) {
		p.CutSubseconds = true
	}

	hasRole := c.PartOf != "" || p.hasRole(c.Heading)
	if hasRole && p.roles.IsGuess(i) {
		c.Guess = true
		c.Examples = p.fields[i].Examples()
	}
	if isAboutPatients := p.Patient != "" || p.HasMeasure(); isAboutPatients && !hasRole {
		c.Identifies = p.roles.Identifies(i, isText)
	}
	if c.Identifies != "" {
		c.Name = ""
	}
}

// likelyType looks past what keeps a load from deciding: many words among the results, or dates that can be read in
// two ways or as numbers.
func (p *proposer) likelyType(i int) schema.Type {
	c, cells := p.file.Columns[i], p.filledCells(i)
	has := func(roles ...meaning.Role) bool {
		return slices.ContainsFunc(roles, func(role meaning.Role) bool { return p.roles.Named(role) == c.Name })
	}
	allMatch := func(pattern *regexp.Regexp) bool { return len(cells) > 0 && count(cells, pattern) == len(cells) }
	isTime := c.Name == p.roles.Heading(meaning.Time)
	companionOf, _ := schema.SplitCompanionName(c.Name)

	switch {
	case companionOf != "":
	case has(meaning.Patient, meaning.ResultID, meaning.SampleID, meaning.Status):
		return schema.TypeVarchar
	case isTime && (allMatch(compactCell) || c.Type.IsText() && allMatch(dateCell)):
		if slices.ContainsFunc(cells, timedCell.MatchString) {
			return schema.TypeTimestamp
		}
		return schema.TypeDate
	case c.Type.IsInteger() && meaning.NamesCode(c.Name):
		return schema.TypeVarchar
	case c.Type.IsText() && has(meaning.Value, meaning.Low, meaning.High) && !isMostlyUnreadable(cells):
		return roomyNumber(c.Type)
	}
	return c.Type
}

// proposeKey goes by names, because a wrong key drops results: a column that merely counts the lines is unique in one
// file too. The sample can only speak against a key.
func (p *proposer) proposeKey() {
	result, sample := p.roles.Named(meaning.ResultID), p.roles.Named(meaning.SampleID)
	test, time := p.Measure.Test, p.Measure.Time

	// One repeat in fifty rows is tolerated, since a file may amend some of its own results. A longer key is better if
	// it tells those apart, as the time does for the three values of a tolerance test.
	fewest := len(p.file.Rows)/50 + 1
	organism := p.roles.Heading(meaning.Organism)
	if organism != "" { // a repeat is rather a second isolate than an amendment
		fewest = 1
	}
	keys := [][]string{{result}, {result, test}, {sample, test}, {sample, test, time}}
	if c := p.Column(test); c != nil && c.Added { // a line has several results
		keys = keys[1:]
	}
	for _, key := range keys {
		// One culture may grow two organisms, and each is tested against the same antibiotics.
		if organism != "" && len(key) > 1 {
			key = append(key, organism)
		}
		if repeats, usable := p.repeatsOf(key); usable && repeats < fewest && (p.Key == nil || p.Key[0] == key[0]) {
			p.Key, fewest = key, repeats
		}
	}
	if status := p.roles.Heading(meaning.Status); status != "" {
		p.Withdrawn = &Withdrawn{Column: status, Values: p.roles.Withdrawing()}
	}
}

// repeatsOf counts the sampled rows that repeat a key. A key with an empty cell anywhere in the file is not usable.
func (p *proposer) repeatsOf(key []string) (repeats int, usable bool) {
	keys := make([]string, len(p.file.Rows))
	for i, c := range p.Columns[:len(p.fields)] {
		isOfKey := slices.Contains(key, c.Heading)
		if isOfKey && (p.file.Columns[i].Nulls > 0 || slices.Contains(p.fields[i].Cells, "")) {
			return 0, false
		}
		isOfTest := c.Heading == p.Specimen && slices.Contains(key, p.Measure.Test)
		if isOfKey || isOfTest || slices.Contains(key, c.PartOf) {
			for row, cell := range p.fields[i].Cells {
				keys[row] += cell + "\x00"
			}
		}
	}
	slices.Sort(keys)
	return len(p.file.Rows) - len(slices.Compact(keys)), !slices.Contains(key, "")
}

// LeaveRoom gives each column a type that also holds what other hospitals send in its role.
func (b *Blueprint) LeaveRoom() {
	m := b.Measure
	for i := range b.Columns {
		c := &b.Columns[i]
		isOneOf := func(headings ...string) bool {
			return slices.ContainsFunc(headings, func(heading string) bool { return b.Column(heading) == c })
		}
		switch {
		case isOneOf(m.Time):
			c.Type = schema.TypeTimestamp
		case isOneOf(m.Value, m.RefLow, m.RefHigh), c.Type.Kind == schema.Decimal:
			c.Type = roomyNumber(c.Type)
		case isOneOf(b.Patient, m.Test, m.Name, m.Unit), isOneOf(b.Key...) && c.Type.IsInteger():
			c.Type = schema.TypeVarchar
		}
		c.OddCells = c.OddCells && !c.Type.IsText() || isOneOf(m.Value)
	}
}

// roomyNumber holds a troponin of 0.0014. The table widens its types for what needs still more.
func roomyNumber(t schema.Type) schema.Type {
	const scale = 4
	if t.Kind == schema.Double || t.Scale > scale || t.Precision > schema.MaxInt64Digits {
		return t
	}
	return schema.DecimalType(schema.MaxInt64Digits, scale)
}
