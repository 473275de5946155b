package study

import (
	"slices"

	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/calendar"
)

// strikeOthers takes from a running study what an application leaves out. That must not wait for the decision on what
// the application adds. Criteria cannot be compared, so they do wait.
func (c *change) strikeOthers(next *Spec) error {
	if !c.isRunning() {
		return nil
	}
	present := c.underTodaysNames()
	rest := present.within(next, c.canChooseTests)
	if rest.covers(present) {
		return nil
	}
	c.closeOutgrown(rest)
	c.Approved.Spec = *rest
	return c.narrow()
}

// canChooseTests reports whether the study reads the column of a table's tests. Otherwise, a choice of rows by their
// test would give away what no steward has approved.
func (o opened) canChooseTests(approved Table) bool {
	t, exists := o.Snap.Table(approved.Name)
	if !exists {
		return false
	}
	m, ok := measure.Of(o.Snap, t)
	return ok && slices.Contains(approved.Columns, m.Test)
}

// within returns s without the tables, columns, tests, hospitals, periods and time that other lacks.
//
// An empty list of hospitals or tests stands for all, and the tables tell who is a study's steward. So if the two have
// no row in common, the result keeps the tables of s, without any column.
func (s *Spec) within(other *Spec, canChooseTests func(Table) bool) *Spec {
	rest := *s
	if other.end().Before(s.end()) {
		rest.End = other.End
	}

	var shareHospitals, sharePeriods bool
	rest.Hospitals, shareHospitals = commonChoice(s.Hospitals, other.Hospitals)
	rest.From, rest.To, sharePeriods = s.commonPeriods(other)
	rest.Tables = nil
	for _, own := range s.Tables {
		if t, ok := own.within(other, canChooseTests(own)); ok {
			rest.Tables = append(rest.Tables, t)
		}
	}
	if shareHospitals && sharePeriods && len(rest.Tables) > 0 {
		return &rest
	}

	closed := *s
	closed.End, closed.Tables = rest.End, nil
	for _, own := range s.Tables {
		closed.Tables = append(closed.Tables, Table{Name: own.Name, Columns: []string{}})
	}
	return &closed
}

// within returns what other asks of an approved table. It is false if that is nothing.
func (a Table) within(other *Spec, canChooseTests bool) (_ Table, ok bool) {
	asked, _ := other.table(a.Name)
	tests, shareTests := commonChoice(a.Tests, asked.Tests)
	rest := Table{Name: a.Name, Columns: common(a.Columns, asked.Columns)}
	if canChooseTests {
		rest.Tests = tests
	}
	keepsChoice := canChooseTests || len(a.Tests) == 0 // without it, the study would read all tests
	return rest, shareTests && keepsChoice && len(rest.Columns) > 0
}

// commonPeriods returns the later beginning and the earlier end of two specs. It is false if no day lies between them.
func (s *Spec) commonPeriods(other *Spec) (from, to string, ok bool) {
	from, to = s.From, s.To
	if span, _ := calendar.ParseSpan(other.From, ""); !span.Covers(s.span()) {
		from = other.From
	}
	if span, _ := calendar.ParseSpan("", other.To); !span.Covers(s.span()) {
		to = other.To
	}
	_, ok = calendar.ParseSpan(from, to)
	return from, to, ok
}

// commonChoice intersects two lists, of which an empty one stands for all. It is false if they have nothing in common.
func commonChoice(a, b []string) (_ []string, ok bool) {
	switch {
	case len(a) == 0:
		return b, true
	case len(b) == 0:
		return a, true
	}
	both := common(a, b)
	return both, len(both) > 0
}

func common(a, b []string) []string {
	return slices.DeleteFunc(slices.Clone(a), func(text string) bool { return !slices.Contains(b, text) })
}
