package blueprint

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/schema"
)

// Headings are matched in lower case, without blanks and punctuation.
const numberSuffix = `(id|identifier|no|nr|num|number|nummer|numero|key|code|ref|uid)`

var (
	notAlphanumeric = regexp.MustCompile(`[^\pL\pN]+`)

	patientNumber = regexp.MustCompile(`(patient(en)?|paciente|^pat|^pt|person|subject|participant|medicalrecord|nhs)` +
		numberSuffix + `$|^(id|no|num)(patient|paciente)$|mrn$|^(pid|seqn|ipp|nhc|usubjid|subjid|pseudonym)$`)
	patientAlone = regexp.MustCompile(`^(patient|paciente|pat|person|subject|participant)$`)
	resultNumber = regexp.MustCompile(`(result(at|ado)?|observation|^obs|measurement|labevent|ergebnis)` +
		`(id|identifier|no|nr|number|nummer|key|uid)$`)
	sampleNumber = regexp.MustCompile(`(sample|specimen|accession|proben?)(id|no|nr|number|nummer)$|^accession$`)
	anyNumber    = regexp.MustCompile(`(?i:(^|[^a-z])(id|no|nr|code)|nummer|postcode|zip(code)?|plz)$|` +
		`[a-z](Id|ID|No|Nr)$`)
	personalText = regexp.MustCompile(`^(patient(en)?|pat|first|last|given|family|full|sur|vor|nach)name$|` +
		`^(patient)?(address|street|phone|telephone|email|ssn|adresse|anschrift|telefon)$`)

	numberCell = regexp.MustCompile(`^[<>=≤≥ ]*-?[\d.,]+$`)
	dateCell   = regexp.MustCompile(`^\d{1,4}[-./]\d\d?[-./]\d{2,4}($|[ T]\d)`)
)

func bare(heading string) string {
	return notAlphanumeric.ReplaceAllString(strings.ToLower(heading), "")
}

// Propose returns the blueprint that suits a file.
func Propose(file *ingest.Sniffed) *Blueprint {
	b := &Blueprint{}
	for i, c := range file.Columns {
		b.Columns = append(b.Columns, Column{
			Heading: c.Name, Name: c.Name, Type: likelyType(c, cellsOf(file, i)), OddCells: c.OddCells,
		})
	}
	b.Patient = cmp.Or(b.find(patientNumber), b.find(patientAlone))

	var sample []measure.Sampled
	for i := range b.Columns {
		c, name := &b.Columns[i], bare(b.Columns[i].Heading)
		switch {
		case c.Heading == b.Patient, resultNumber.MatchString(name), sampleNumber.MatchString(name):
			c.Type = schema.TypeVarchar
		case b.Patient != "" && identifies(name):
			c.Name = "" // beside it, a pseudonym would protect nobody
		default:
			sample = append(sample, sampled(*c, cellsOf(file, i)))
		}
	}
	b.Measure, _ = measure.Propose(sample)
	if b.Patient+b.Measure.Time+b.Measure.Unit == "" { // a code with a number may be any list
		b.Measure = measure.Columns{}
	}
	b.Key = b.proposeKey(file)
	b.omitBareName(file)

	if c := b.Column(b.Measure.Time); c != nil && c.Type.Kind == schema.Date {
		b.Measure.TimeZone = "UTC" // in another, a day would begin on the one before for those who ask in UTC
	}
	b.LeaveRoom()
	return b
}

func identifies(name string) bool {
	return personalText.MatchString(name) || patientAlone.MatchString(name) || patientNumber.MatchString(name)
}

// omitBareName leaves out a column that is called just "name", if it goes with the patients rather than the tests.
func (b *Blueprint) omitBareName(file *ingest.Sniffed) {
	at := slices.IndexFunc(b.Columns, func(c Column) bool { return bare(c.Heading) == "name" })
	test := slices.IndexFunc(b.Columns, func(c Column) bool { return c.Heading == b.Measure.Test })
	if b.Patient == "" || at < 0 || test < 0 || at == test {
		return
	}
	patient := slices.IndexFunc(b.Columns, func(c Column) bool { return c.Heading == b.Patient })
	if variants(file, at, patient) < variants(file, at, test) {
		b.Columns[at].Name = ""
	}
}

// variants counts the further values that a column has beside one value of another.
func variants(file *ingest.Sniffed, column, by int) int {
	cells, groups, pairs := cellsOf(file, column), map[string]bool{}, map[[2]string]bool{}
	for row, group := range cellsOf(file, by) {
		groups[group], pairs[[2]string{group, cells[row]}] = true, true
	}
	return len(pairs) - len(groups)
}

// find returns the first heading that matches, or "".
func (b *Blueprint) find(pattern *regexp.Regexp) string {
	for _, c := range b.Columns {
		if pattern.MatchString(bare(c.Heading)) {
			return c.Heading
		}
	}
	return ""
}

func cellsOf(file *ingest.Sniffed, column int) []string {
	cells := make([]string, len(file.Rows))
	for i, row := range file.Rows {
		if column < len(row) {
			cells[i] = strings.TrimSpace(row[column])
		}
	}
	return cells
}

func sampled(c Column, cells []string) measure.Sampled {
	s := measure.Sampled{Name: c.Heading, Type: c.Type}
	for _, cell := range cells {
		v := schema.TextValue(strings.ReplaceAll(cell, ",", "."))
		v.Null = cell == ""
		s.Values = append(s.Values, v)
	}
	return s
}

// likelyType looks past what keeps a load from deciding: many words among the results, a limit of the range that this
// file leaves empty, or dates that can be read in two ways.
func likelyType(c ingest.SniffColumn, cells []string) schema.Type {
	cells = slices.DeleteFunc(cells, func(cell string) bool { return cell == "" })
	isNoDate := func(cell string) bool { return !dateCell.MatchString(cell) }
	companionOf, _ := schema.SplitCompanionName(c.Name)
	switch {
	case c.Type.IsInteger() && anyNumber.MatchString(c.Name):
		return schema.TypeVarchar
	case !c.Type.IsText() || companionOf != "":
		return c.Type
	case len(cells) > 0 && !slices.ContainsFunc(cells, isNoDate):
		if strings.Contains(cells[0], ":") {
			return schema.TypeTimestamp
		}
		return schema.TypeDate
	case measure.NamesNumber(c.Name) && slices.ContainsFunc(cells, numberCell.MatchString):
		return roomyNumber(c.Type)
	case len(cells) == 0 && rangeLimit.MatchString(bare(c.Name)):
		return roomyNumber(c.Type)
	}
	return c.Type
}

var rangeLimit = regexp.MustCompile(`^(ref|reference|normal)?(range)?(low|lower|high|upper|min|max)$`)

// proposeKey goes by names, because a wrong key drops results: a column that merely counts the lines is unique in one
// file too. The sample can only speak against a key.
func (b *Blueprint) proposeKey(file *ingest.Sniffed) []string {
	result, test := b.find(resultNumber), b.Measure.Test
	for _, key := range [][]string{{result}, {result, test}, {b.find(sampleNumber), test}} {
		if !slices.Contains(key, "") && isUnique(file, key) {
			return key
		}
	}
	return nil
}

// isUnique tolerates one repeat in fifty rows, since a file may amend some of its own results.
func isUnique(file *ingest.Sniffed, key []string) bool {
	keys := make([]string, len(file.Rows))
	for i, c := range file.Columns {
		if !slices.Contains(key, c.Name) {
			continue
		}
		for row, cell := range cellsOf(file, i) {
			if cell == "" {
				return false
			}
			keys[row] += cell + "\x00"
		}
	}
	slices.Sort(keys)
	return len(slices.Compact(keys)) >= len(file.Rows)-len(file.Rows)/50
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
