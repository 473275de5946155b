package convert

import (
	"regexp"
	"strings"

	"github.com/assaydb/assay/storage/schema"
)

// namesTests matches the columns in which NA is sodium.
var namesTests = regexp.MustCompile(`(?i)test|analy|param|code|item|name|country`)

// holdsOnlyPlaceholders reports whether a new column has nothing but cells such as NA and pending.
func (d *decider) holdsOnlyPlaceholders() bool {
	e, t := &d.e, d.target
	if !t.Open || d.out.Values == 0 || e.except(classNullWord, classMissing).Count > 0 {
		return false
	}
	if !e.has(classMissing) {
		return !d.rules.Typed && !namesTests.MatchString(t.Name)
	}

	// A text column could mean these as they stand.
	count := func(word string) int64 { return e.Markers[markerIndex([]byte(word))] }
	onlyAnswers := count("None")+count("unknown")+count("cancelled") == e.count(classMissing)
	grades := count("-") > 0 && count("--")+count("---") > 0
	return !onlyAnswers && !grades && t.Text != Unavailable && !strings.Contains(strings.ToLower(t.Name), "status")
}

// postponeType stores the placeholders as a numeric column would, so that the first values can still choose the type.
func (d *decider) postponeType() {
	d.out.Values, d.out.Form.Placeholders = 0, true
	d.setType(schema.TypeVarchar, 0, NoValues)
	d.keepOddCells(oddCells{Occurrence: d.e.Classes[classMissing], noun: "value"})
}
