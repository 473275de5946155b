package meaning

import (
	"slices"

	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/word"
)

// maxPairs bounds the work of Namesakes.
const maxPairs = 250_000

// Namesakes pairs fields with the unfilled columns of a table whose headings mean the same. The result has the column
// for the index of each such field. table comes from OfTable. A field or a column that is like two others stays alone.
//
//	Kreatinin    -> creatinine  one word in two spellings
//	Geburtsdatum -> birth_date  synonyms, but only for a column without a role; the cells decide the roles
func Namesakes(fields []Column, table *Assignment, unfilled []string) map[int]string {
	pairs := map[int]string{}
	if len(fields)*len(unfilled) > maxPairs {
		return pairs
	}
	examined := examine(fields)
	open := slices.DeleteFunc(slices.Clone(table.columns), func(c *column) bool {
		return !slices.Contains(unfilled, c.Heading)
	})
	isSpelledLike := func(field, to *column) bool { return field.words.isSpelledLike(&to.words) }
	isSynonym := func(field, to *column) bool {
		return table.roleOf(to) == NoRole && field.words.isSynonym(&to.words)
	}

	for _, alike := range []func(field, to *column) bool{isSpelledLike, isSynonym} {
		candidates, uses := map[int]*column{}, map[*column]int{}
		for i, field := range examined {
			for _, to := range open {
				if pairs[i] == "" && alike(field, to) && field.fitsType(to) {
					candidates[i] = to
					uses[field]++
					uses[to]++
				}
			}
		}
		for i, to := range candidates {
			if uses[examined[i]] == 1 && uses[to] == 1 {
				pairs[i] = to.Heading
				open = slices.DeleteFunc(open, func(c *column) bool { return c == to })
			}
		}
	}

	// A date without its time of day would become midnight.
	file := Assignment{columns: examined}
	for i, field := range examined {
		at := slices.IndexFunc(table.columns, func(c *column) bool { return c.Heading == pairs[i] })
		if at < 0 || table.columns[at].Type.Kind != schema.Timestamp || !field.holdsDates() {
			continue
		}
		if clock := slices.Index(examined, file.clockOf(field)); clock >= 0 && !examined[clock].words.saysNothing() {
			pairs[clock] = pairs[i]
		}
	}
	return pairs
}

// fitsType reports whether the values of a field could be stored in a column of the table.
func (c *column) fitsType(to *column) bool {
	switch {
	case c.isBlank():
		return true
	case to.Type.IsNumeric():
		return c.suits(Value)
	case to.Type.IsTemporal():
		return c.holdsDates() || c.mostly(compactDateCell)
	}
	return true
}

// RoleOf returns the role of the column with a heading.
func (a *Assignment) RoleOf(heading string) Role {
	at := slices.IndexFunc(a.holders[:], func(c *column) bool { return c != nil && c.Heading == heading })
	return Role(max(at, 0))
}

// IsIncidental reports whether the results are shown to mean the same without the column at an index: it has one value
// throughout, or its heading names something beside the result, such as the ward or the time of the report.
func (a *Assignment) IsIncidental(index int) bool {
	const beside = word.Ward | word.Sex | word.Age | word.Birth | word.Person | word.Order | word.Visit | word.Comment |
		word.Report | word.Reception | word.Flag | word.Method | word.Site
	c := a.columns[index]
	switch a.roleOf(c) {
	case TestName, Low, High, Range, SampleID, Clock:
		return true
	case Status:
		return len(c.counts) == 1
	case NoRole:
		isConstant := len(c.counts) == 1 && c.filled == len(c.Cells) && c.filled >= minRows && !c.mostly(unitCell)
		mayBeResult := c.words.HasAny(word.Value|word.Sign|word.Unit|word.Status) ||
			c.holdsFractions() && c.holdsNumbers()
		return isConstant || c.words.HasAny(beside) && !mayBeResult
	}
	return false
}

// NamesFlag reports whether a heading is that of a mark such as H or L.
func NamesFlag(text string) bool {
	h := parseHeading(text)
	return h.HasAny(word.Flag) && !h.HasAny(word.Status|word.Cancellation)
}

// LikeliestPatient returns the only candidate for the patient that has more values than a list of wards would, or "".
// It is a guess, for a person to check.
func (a *Assignment) LikeliestPatient() string {
	candidates := a.Candidates(Patient)
	if len(candidates) > 1 {
		candidates = slices.DeleteFunc(candidates, func(heading string) bool {
			return slices.ContainsFunc(a.columns, func(c *column) bool {
				return c.Heading == heading && len(c.counts) < minRows
			})
		})
	}
	if len(candidates) != 1 {
		return ""
	}
	return candidates[0]
}

// ClockOfTime returns the heading with the time of day of the sampling, or "". Unlike the role Clock, it may have a few
// faulty cells: a load rejects their lines, which is better than to lose every time of day.
func (a *Assignment) ClockOfTime() string {
	if a.holders[Clock] != nil || a.holders[Time] == nil {
		return a.Heading(Clock)
	}
	if clock := a.clockOf(a.holders[Time]); clock != nil {
		return clock.Heading
	}
	return ""
}
