package measure

import (
	"math"
	"regexp"
	"strconv"
	"strings"

	"github.com/assaydb/assay/storage/schema"
)

// Sampled is a column with the values of some rows, the same rows for each column.
type Sampled struct {
	Name   string
	Type   schema.Type
	Values []schema.Value
}

// Words in the names of columns, in the languages and models that laboratories commonly export.
var (
	testWords = words(`test|analyte?|loinc|code|parameter|assay|item|itemid|component|exam|measurement_concept|` +
		`testcode|analyse|untersuchung`)
	valueWords    = words(`value|valuenum|val|result|wert|messwert|ergebnis|resultat|resultado|valeur|valor`)
	unitWords     = words(`units?|uom|valueuom|ucum|einheit|unite|unidad`)
	lowWords      = words(`low|lower|lo|min|lln|unten|untere|untergrenze|reflow`)
	highWords     = words(`high|higher|upper|hi|max|uln|oben|obere|obergrenze|refhigh`)
	labelWords    = words(`name|description|label|text|display|source`)
	otherWords    = words(`patient|person|subject|hospital|site|ward|sample|specimen|order|visit|encounter|status|flag`)
	keyWords      = words(`id|no|nr|number|seqn|year|age`)
	samplingWords = words(`collect[a-z]*|taken|drawn?|sampl[a-z]*|specimen|effective|charttime|(ent|ab)nahme[a-z]*`)
	personalDate  = regexp.MustCompile(`(?i)birth|born|dob|death|died|(^|[^r])geb|naiss|nacim`)

	// A bare "name" may be the patient's, and must never become the label of a test.
	testName = regexp.MustCompile(`(?i)^((lab_?)?(test|analy[a-z]+|loinc|code|parameter|assay|item|component|exam)` +
		`[ _.-]?(name|description|desc|label|text|display|bezeichnung)|analyte?|test|description|label|bezeichnung)$`)
	wordStart = regexp.MustCompile(`([a-z])([A-Z])`)
)

func words(list string) *regexp.Regexp {
	return regexp.MustCompile(`(?i)(^|[^a-z])(` + list + `)($|[^a-z])`)
}

// named is 1 if the column's name has one of the words, and otherwise 0.
func (s *Sampled) named(list *regexp.Regexp) float64 {
	if list.MatchString(wordStart.ReplaceAllString(s.Name, "${1}_$2")) {
		return 1
	}
	return 0
}

// Propose guesses the declaration of a table from a sample, which may be empty. It reports whether it found a test and
// a value. Names count, and so does the data: a test is what predicts the size of the value, and a unit looks like one.
func Propose(sample []Sampled) (c Columns, ok bool) {
	taken := map[*Sampled]bool{}
	best := func(name *string, suits func(schema.Type) bool, score func(*Sampled) float64) (found *Sampled) {
		most := 0.5
		for i := range sample {
			s := &sample[i]
			if base, _ := schema.SplitCompanionName(s.Name); taken[s] || base != "" || !suits(s.Type) {
				continue
			}
			if points := score(s); points > most {
				found, most, *name = s, points, s.Name
			}
		}
		taken[found] = true
		return found
	}

	best(&c.RefLow, schema.Type.IsNumeric, func(s *Sampled) float64 { return s.named(lowWords) })
	best(&c.RefHigh, schema.Type.IsNumeric, func(s *Sampled) float64 { return s.named(highWords) })
	value := best(&c.Value, schema.Type.IsNumeric, func(s *Sampled) float64 {
		points := 2*s.named(valueWords) - s.named(otherWords) + s.share(func(schema.Value) bool { return true })/4
		points -= s.named(labelWords) / 2 // OMOP has value_source_value beside value_as_number
		if s.Type.IsInteger() {
			return points - s.named(keyWords)
		}
		return points + 0.5
	})
	if value == nil {
		return Columns{}, false
	}

	best(&c.Unit, holdsCodes, func(s *Sampled) float64 {
		return s.named(unitWords) + 1.5*s.share(looksLikeUnit) - s.named(otherWords) - s.named(testWords)
	})
	test := best(&c.Test, holdsCodes, func(s *Sampled) float64 {
		return s.named(testWords) + s.explains(value) - s.named(labelWords)/4 - s.named(otherWords) - s.named(unitWords)
	})
	if test == nil {
		return Columns{}, false
	}
	best(&c.Name, schema.Type.IsText, func(s *Sampled) float64 {
		if testName.MatchString(s.Name) {
			return 1 + s.explains(value)
		}
		return 0
	})
	best(&c.Time, schema.Type.IsTemporal, func(s *Sampled) float64 {
		if IsPersonalDate(s.Name) {
			return 0
		}
		return 1 + s.named(samplingWords)
	})
	return c, true
}

// IsPersonalDate reports whether a column is named like a day of birth or death.
func IsPersonalDate(column string) bool { return personalDate.MatchString(column) }

// LikelyName returns the column that spells out the tests: the declared one, or else one that is named so.
func LikelyName(c Columns, columns []schema.Column) string {
	for _, column := range columns {
		if c.Name == "" && column.Name != c.Test && column.Type.IsText() && testName.MatchString(column.Name) {
			return column.Name
		}
	}
	return c.Name
}

// NamesNumber reports whether a column is named like the value of a result, or like a limit of its range.
func NamesNumber(column string) bool {
	s := &Sampled{Name: column}
	against := s.named(keyWords) + s.named(otherWords) + s.named(unitWords) + s.named(labelWords)
	return against == 0 && s.named(valueWords)+s.named(lowWords)+s.named(highWords) > 0
}

// looksLikeUnit goes by the shape of the text alone. A date or a sample number has a slash too, but no letters.
func looksLikeUnit(v schema.Value) bool {
	return v.S == "%" || len(v.S) < 20 && strings.Contains(v.S, "/") && strings.ToLower(v.S) != strings.ToUpper(v.S)
}

// share returns the fraction of the rows that have a value and pass a test.
func (s *Sampled) share(passes func(schema.Value) bool) float64 {
	n := 0
	for _, v := range s.Values {
		if !v.Null && passes(v) {
			n++
		}
	}
	return float64(n) / float64(max(len(s.Values), 1))
}

// explains returns the fraction of the variance in the magnitude of the values that lies between the column's groups.
// It is adjusted for their number, or a column of identifiers would explain everything.
func (s *Sampled) explains(value *Sampled) float64 {
	type moments struct{ n, sum, squares float64 }
	add := func(m moments, x float64) moments { return moments{m.n + 1, m.sum + x, m.squares + x*x} }
	spread := func(m moments) float64 { return m.squares - m.sum*m.sum/m.n }

	var all moments
	groups := map[schema.Value]moments{}
	for row, v := range value.Values {
		x, err := strconv.ParseFloat(v.String(), 64)
		if x = math.Log(math.Abs(x)); err == nil && !math.IsInf(x, 0) && !math.IsNaN(x) {
			all, groups[s.Values[row]] = add(all, x), add(groups[s.Values[row]], x)
		}
	}

	freedom, within := all.n-float64(len(groups)), 0.0
	if freedom < all.n/4 || all.n < 2 || spread(all) < 1e-9 {
		return 0
	}
	for _, m := range groups {
		within += spread(m)
	}
	// Rounded, because the order of a map must not decide between two columns that are equally good.
	return math.Round(100*max(0, 1-within/freedom/(spread(all)/(all.n-1)))) / 100
}
