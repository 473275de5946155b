package blueprint

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/meaning"
)

// Reading shows what a blueprint makes of the first rows of its sample, so that a person can see a wrong role.
type Reading struct {
	Results  int           `json:"results"`
	Examples []string      `json:"examples"` // a few of them, in words
	Tests    []TestReading `json:"tests"`    // the commonest
	Lacking  Lacking       `json:"lacking"`
}

// TestReading describes the results of one test.
type TestReading struct {
	Test    string   `json:"test"`
	Results int      `json:"results"`
	Units   []string `json:"units"`   // the commonest first
	Typical string   `json:"typical"` // the middle half of its numbers, or else its commonest word
}

// Lacking counts the results without each part.
type Lacking struct {
	Patient int `json:"patient"`
	Test    int `json:"test"`
	Time    int `json:"time"`
	Value   int `json:"value"`
}

// result has the cells of one result, as the file spells them.
type result struct{ patient, time, test, name, value, unit, limits string }

// Read applies a blueprint that is not yet resolved to its sample. One without a measure finds no results.
func (b *Blueprint) Read(file *infer.Sniffed) *Reading {
	const maxExamples, maxTests = 5, 8
	r := &Reading{Examples: []string{}, Tests: []TestReading{}}
	byTest := map[string][]result{}
	for _, res := range b.resultsOf(file) {
		r.Results++
		for _, part := range []struct {
			cell    string
			lacking *int
		}{{res.patient, &r.Lacking.Patient}, {res.time, &r.Lacking.Time}, {res.value, &r.Lacking.Value}} {
			if part.cell == "" || meaning.IsPlaceholder(part.cell) {
				*part.lacking++
			}
		}
		if res.test == "" {
			r.Lacking.Test++
		}
		byTest[res.test] = append(byTest[res.test], res)
	}

	tests := slices.SortedFunc(maps.Keys(byTest), func(x, y string) int {
		return cmp.Or(len(byTest[y])-len(byTest[x]), strings.Compare(x, y))
	})
	for _, test := range tests[:min(len(tests), maxTests)] {
		r.Tests = append(r.Tests, describeTest(test, byTest[test]))
	}
	for turn := range maxExamples { // each test comes once before any comes twice
		for _, test := range tests {
			if turn < len(byTest[test]) && len(r.Examples) < maxExamples {
				r.Examples = append(r.Examples, byTest[test][turn].String())
			}
		}
	}
	return r
}

func (r result) String() string {
	text := "Patient " + cmp.Or(r.patient, "(none)") + " has " + cmp.Or(r.test, "(no test)")
	for _, part := range [][3]string{
		{" (", r.name, ")"},
		{" of ", cmp.Or(r.value, "(no value)"), ""},
		{" ", r.unit, ""},
		{" on ", r.time, ""},
		{", with the range ", r.limits, ""},
	} {
		if part[1] != "" {
			text += strings.Join(part[:], "")
		}
	}
	return text + "."
}

func describeTest(test string, results []result) TestReading {
	units, words := map[string]int{}, map[string]int{}
	var numbers []result
	size := func(r result) float64 {
		x, err := strconv.ParseFloat(strings.Replace(strings.TrimLeft(r.value, "<>=≤≥ "), ",", ".", 1), 64)
		if err != nil {
			return math.NaN()
		}
		return x
	}
	for _, r := range results {
		units[r.unit]++
		if words[r.value]++; !math.IsNaN(size(r)) {
			numbers = append(numbers, r)
		}
	}

	out := TestReading{Test: test, Results: len(results), Units: commonest(units, 3)}
	if n := len(numbers); 2*n > len(results) {
		slices.SortFunc(numbers, func(x, y result) int { return cmp.Compare(size(x), size(y)) })
		out.Typical = strings.Join(slices.Compact([]string{numbers[n/4].value, numbers[3*n/4].value}), " to ")
	} else {
		out.Typical = strings.Join(commonest(words, 1), "")
	}
	return out
}

func commonest(counts map[string]int, most int) []string {
	delete(counts, "")
	all := slices.AppendSeq([]string{}, maps.Keys(counts))
	slices.SortFunc(all, func(x, y string) int { return cmp.Or(counts[y]-counts[x], strings.Compare(x, y)) })
	return all[:min(len(all), most)]
}

func (b *Blueprint) resultsOf(file *infer.Sniffed) (all []result) {
	plan := b.Clone()
	if plan.DropUnfilled(); !plan.HasMeasure() {
		return nil
	}
	m, cells := plan.Measure, map[string][]string{}
	for _, field := range fieldsOf(file) {
		if c := plan.Column(field.Heading); c != nil && c.PartOf != "" && meaning.SpellSigns(field) != nil {
			field.Cells = meaning.SpellSigns(field)
		}
		cells[strings.ToLower(field.Heading)] = field.Cells
	}

	for row := range file.Rows {
		cell := func(heading string) string {
			if column, ok := cells[strings.ToLower(heading)]; ok {
				return column[row]
			}
			return ""
		}
		line := result{
			patient: cell(plan.Patient), time: cell(m.Time), test: cell(m.Test), name: cell(m.Name),
			value: cell(m.Value), unit: cell(m.Unit), limits: limitsInWords(cell(m.RefLow), cell(m.RefHigh)),
		}
		for _, c := range plan.Columns {
			switch {
			case c.ReadAs == AsRange:
				line.limits = cell(c.Heading)
			case c.PartOf == "" || c.Name == "":
			case c.PartOf == m.Time:
				line.time = mergeCells(line.time, cell(c.Heading))
			case c.PartOf == m.Value:
				line.value = mergeCells(line.value, cell(c.Heading))
			}
		}
		for _, r := range plan.unpivot(line, cell) {
			r.test = meaning.TestIn(r.test, cell(plan.Specimen), plan.NamesBlood)
			all = append(all, r)
		}
	}
	return all
}

// unpivot returns the results of one line, which is itself unless the file has a column for each test.
func (b *Blueprint) unpivot(line result, cell func(heading string) string) (results []result) {
	if !slices.ContainsFunc(b.Columns, func(c Column) bool { return c.ReadAs == AsTest }) {
		return []result{line}
	}
	for i, c := range b.Columns {
		if c.ReadAs != AsTest || cell(c.Heading) == "" {
			continue
		}
		beside := map[string]string{}
		for from, to := range c.Test.Columns {
			isBeside := func(other Column) bool { return other.ReadAs == BesideTest && other.Spelled == from }
			if at := slices.IndexFunc(slices.Concat(b.Columns[i:], b.Columns[:i]), isBeside); at >= 0 {
				beside[to] = cell(b.Columns[(i+at)%len(b.Columns)].Heading)
			}
		}
		line.test, line.value, line.unit = c.Test.Code, cell(c.Heading), cmp.Or(beside[b.Measure.Unit], c.Test.Unit)
		line.limits = limitsInWords(beside[b.Measure.RefLow], beside[b.Measure.RefHigh])
		results = append(results, line)
	}
	return results
}

func limitsInWords(low, high string) string {
	switch {
	case low == "" && high == "":
		return ""
	case low == "":
		return "up to " + high
	case high == "":
		return "from " + low
	}
	return low + " to " + high
}

// mergeCells shows what a load makes of a cell and its part.
func mergeCells(whole, part string) string {
	x, y := []byte(whole), []byte(part)
	switch sign, isSign := convert.SignOf(y); {
	case isSign && (sign == "" || sign == "="), whole != "" && convert.Outweighs(x, y):
		return whole
	case whole == "" || convert.Outweighs(y, x):
		return part
	}
	if merged, ok := convert.AppendMerged(nil, x, y); ok {
		return string(merged)
	}
	if merged, ok := convert.AppendMerged(nil, y, x); ok {
		return string(merged)
	}
	return whole
}
