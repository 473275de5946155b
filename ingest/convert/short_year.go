package convert

import (
	"bytes"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/storage/timefmt"
)

// Dates such as 01/02/25 prove neither their order nor their century. The sender says which it is, or the period does.

const maxShortDates = 32

var shortDate = regexp.MustCompile(`^\d\d?([-./])(\d\d?|[A-Za-z]{3})[-./]\d\d$`)

// namesVersions matches the columns in which 1.2.10 is no date.
var namesVersions = regexp.MustCompile(`(?i)(\bver|version|firmware|code)$`)

func (e *Evidence) sampleShortDate(cell []byte) {
	if e.Hint != LooksShortYear || len(e.shortDates) == maxShortDates {
		return
	}
	day, _, _ := bytes.Cut(trim(cell), []byte(" "))
	if !slices.Contains(e.shortDates, string(day)) {
		e.shortDates = append(e.shortDates, string(day))
	}
}

// askShortYear asks if most cells are such dates, and offers the formats that read all but a few of them.
func (d *decider) askShortYear() {
	e := &d.e
	mostly := 2*e.count(traitMisspelt) > e.except(classNullWord, classMissing).Count
	misfits, fits := e.count(traitMisspelt), e.count(classDeclaredDate)
	otherOrder := fits > 0 && misfits > handful && !few(misfits, fits) // then the dates that fit are misread
	if len(e.shortDates) == 0 || !mostly && !otherOrder || namesVersions.MatchString(d.target.Name) {
		return
	}
	parts := shortDate.FindStringSubmatch(e.shortDates[0])
	if parts == nil {
		return
	}

	var forms []Form
	for _, order := range []string{"%d %m %y", "%m %d %y", "%y %m %d", "%d %b %y"} {
		pattern := mustCompile(strings.ReplaceAll(order, " ", parts[1]))
		read := countWithin(e.shortDates, pattern, math.MinInt64, math.MaxInt64)
		if rest := len(e.shortDates) - read; rest == 0 || few(int64(rest), int64(read)) {
			forms = append(forms, Form{Date: pattern})
		}
	}
	if len(forms) > 0 {
		e.TwoWay = Sample{e.shortDates[0], e.Classes[classWord].Line}
		d.ask("has dates with two-digit years, which would mean 1970 to 2069", forms...)
		d.out.Question.ShortYears, d.out.Question.Dates = true, e.shortDates
	}
}

// Within returns the only format that puts most of the column's dates between two days, or nil.
func (q *Question) Within(first, end time.Time) (only *timefmt.Pattern) {
	for _, a := range q.Answers {
		if 3*countWithin(q.Dates, a.Form.Date, first.UnixMicro(), end.UnixMicro()) <= 2*len(q.Dates) {
			continue
		}
		if only != nil || q.Witnessed != nil && q.Witnessed != a.Form.Date {
			return nil
		}
		only = a.Form.Date
	}
	return only
}

// ReachesBeyond reports whether every answer puts some date after a day, as it would a birth in 1944.
func (q *Question) ReachesBeyond(day time.Time) bool {
	return !slices.ContainsFunc(q.Answers, func(a Answer) bool {
		return countWithin(q.Dates, a.Form.Date, day.UnixMicro(), math.MaxInt64) == 0
	})
}

func countWithin(dates []string, pattern *timefmt.Pattern, first, end int64) (n int) {
	for _, date := range dates {
		var m moment
		if m.parseLocal(pattern, []byte(date)) == OK && first <= m.wall && m.wall < end {
			n++
		}
	}
	return n
}
