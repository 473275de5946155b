package completeness

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/storage/plural"
)

// A warning must fit a header, and be read at a glance.
const (
	maxNamedSources = 5
	maxNamedRuns    = 2
)

// Cover is the slots of one table that a statement covers.
type Cover struct {
	attendance *sources.Attendance
	named      []bool      // by source
	selections []selection // it has the slots of each
	scratch    []bool      // see row
}

// NewCover returns an empty cover. named says of which sources the reader may learn what they have delivered.
func NewCover(a *sources.Attendance, named func(source string) bool) *Cover {
	c := &Cover{attendance: a, named: make([]bool, len(a.Sources)), scratch: make([]bool, len(a.Periods))}
	for i, source := range a.Sources {
		c.named[i] = named(source)
	}
	return c
}

// Add covers the slots whose rows may pass all of the reads. Beside the named sources, it considers those for which
// counted holds: the reader may learn that the answer lacks something of them, but not what.
func (c *Cover) Add(counted func(source string) bool, reads ...Read) {
	a := c.attendance
	sel := selection{sources: make([]bool, len(a.Sources)), periods: slices.Repeat([]bool{true}, len(a.Periods))}
	for i, source := range a.Sources {
		sel.sources[i] = c.named[i] || counted(source)
	}
	for _, read := range reads {
		(&filter{Read: read, attendance: a, roles: map[int]role{}}).narrow(&sel)
	}
	if len(a.Periods) > 0 && a.Periods[0].Name == "" { // a held file without a period may turn out to be of any
		sel.periods[0] = true
	}
	c.selections = append(c.selections, sel)
}

func (sel *selection) hasPair(source, period int) bool {
	return !slices.ContainsFunc(sel.pairs, func(passes func(int, int) bool) bool { return !passes(source, period) })
}

// row says which periods of a source are covered. It is valid until the next call.
func (c *Cover) row(source int) []bool {
	if len(c.selections) == 1 && c.selections[0].sources[source] && len(c.selections[0].pairs) == 0 {
		return c.selections[0].periods
	}

	clear(c.scratch)
	marks := c.attendance.Row(source)
	for i := range c.selections {
		sel := &c.selections[i]
		if !sel.sources[source] {
			continue
		}
		for period, selected := range sel.periods {
			// Testing every pair would be slow, and only those without a delivery can change the outcome much.
			if selected && (len(sel.pairs) == 0 || marks[period] == sources.Loaded || sel.hasPair(source, period)) {
				c.scratch[period] = true
			}
		}
	}
	return c.scratch
}

// Shortfall is what an answer lacks.
type Shortfall struct {
	Expected, Lacking int  // sources
	Unnamed           bool // the reader may not learn of some expected sources, and so of no count

	cover *Cover
	first []int // the first sources that lack something

	dueSlots, lackingSlots int
}

// MissingPercent returns the share of the due or delivered slots that are missing or held, rounded up.
func (s Shortfall) MissingPercent() int {
	return (100*s.lackingSlots + s.dueSlots - 1) / max(s.dueSlots, 1)
}

// Shortfall counts the sources with a covered slot that is missing or held, apart from some that are sorted.
func (c *Cover) Shortfall(except []string) Shortfall {
	out := Shortfall{cover: c}
	for source, name := range c.attendance.Sources {
		if _, skipped := slices.BinarySearch(except, name); skipped {
			continue
		}
		worst, due, lacking := countMarks(c.attendance.Row(source), c.row(source))
		out.dueSlots += due
		out.lackingSlots += lacking

		if worst.IsExpected() {
			out.Expected++
			out.Unnamed = out.Unnamed || !c.named[source]
		}
		if worst.IsGap() {
			if out.Lacking++; len(out.first) < maxNamedSources {
				out.first = append(out.first, source)
			}
		}
	}
	return out
}

// countMarks sums up the covered marks of one source. Nearly all are Loaded.
func countMarks(marks []sources.Mark, covered []bool) (worst sources.Mark, due, lacking int) {
	covered = covered[:len(marks)]
	for period, mark := range marks {
		switch {
		case !covered[period]:
		case mark == sources.Loaded:
			due++
		case mark.IsGap():
			lacking++
			fallthrough
		default:
			worst = max(worst, mark)
		}
	}
	if due > 0 {
		worst = max(worst, sources.Loaded)
	}
	return worst, due + lacking, lacking
}

// Describe words a shortfall that is not Unnamed.
func (s Shortfall) Describe(table string) string {
	var parts []string
	for _, source := range s.first {
		states := slices.DeleteFunc([]string{
			s.cover.listPeriods(source, sources.Missing, "missing"), s.cover.listPeriods(source, sources.Held, "held"),
		}, func(text string) bool { return text == "" })
		parts = append(parts, fmt.Sprintf("%.40s (%s)", s.cover.attendance.Sources[source], strings.Join(states, "; ")))
	}

	text := fmt.Sprintf("%d of %s %s delivered all that is due to %s; the answer is incomplete for %s",
		s.Expected-s.Lacking, plural.Count(s.Expected, "hospital"), plural.Pick(s.Expected-s.Lacking, "has", "have"),
		table, strings.Join(parts, ", "))
	if more := s.Lacking - len(s.first); more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}

// listPeriods returns, for example, "2025-01 to 2025-03, 2025-07 missing", or "" if no covered slot has the mark.
func (c *Cover) listPeriods(source int, mark sources.Mark, word string) string {
	periods, marks, row := c.attendance.Periods, c.attendance.Row(source), c.row(source)
	has := func(i int) bool { return i < len(marks) && row[i] && marks[i] == mark }

	var runs []string
	more := 0
	for i := 0; i < len(marks); i++ {
		switch {
		case !has(i):
		case len(runs) == maxNamedRuns:
			more++
		default:
			run := periods[i].Name
			if has(i + 1) {
				for has(i + 1) {
					i++
				}
				run += " to " + periods[i].Name
			}
			runs = append(runs, run)
		}
	}

	switch {
	case len(runs) == 0:
		return ""
	case more > 0:
		return fmt.Sprintf("%s and %d more %s", strings.Join(runs, ", "), more, word)
	}
	return strings.Join(runs, ", ") + " " + word
}

// Intermittent returns, sorted, the named sources that have not delivered throughout the covered periods, and all
// that take part. Unlike Shortfall it includes a hospital that joined or left meanwhile, which would bend
// a trend just as much.
func (c *Cover) Intermittent() (list, takingPart []string) {
	a := c.attendance
	required, takesPart := make([]bool, len(a.Periods)), make([]bool, len(a.Sources))
	for source := range a.Sources {
		row := c.row(source)
		for period, mark := range a.Row(source) {
			if c.named[source] && row[period] && mark != sources.Absent {
				takesPart[source] = true
				required[period] = required[period] || mark.IsExpected() && a.Periods[period].Due
			}
		}
	}

	for source, name := range a.Sources {
		if !takesPart[source] {
			continue
		}
		takingPart = append(takingPart, name)
		row := c.row(source)
		for period, mark := range a.Row(source) {
			if row[period] && (mark.IsGap() || required[period] && mark == sources.Absent) {
				list = append(list, name)
				break
			}
		}
	}
	return list, takingPart
}
