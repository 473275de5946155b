package meaning

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/word"
)

var datePart = regexp.MustCompile(`\d+|\pL{3,}`)

// shareInOneMonth returns the fraction of the rows whose date lies in the commonest month. Whether the day comes first
// or second need not be known: without one of the two, most dates of a monthly file are equal.
func (c *column) shareInOneMonth() float64 {
	months, most := map[[4]string]int{}, 0
	for cell, n := range c.counts {
		parts := datePart.FindAllString(cell, 3)
		if compactDateCell.MatchString(cell) {
			parts = []string{cell[:4], cell[4:6], cell[6:8]}
		}
		days := []int{0, 1}
		if len(parts) > 0 && len(parts[0]) == len("2025") && parts[0][0] <= '9' {
			days = []int{2}
		}
		for _, day := range days {
			var month [4]string
			copy(month[:], parts)
			month[day] = "*"
			months[month] += n
			most = max(most, months[month])
		}
	}
	return float64(most) / float64(max(len(c.Cells), 1))
}

// asTime rates the cells of a column as the times of results. Those lie in the file's month and vary within a patient.
func (a *Assignment) asTime(c *column) float64 {
	score := c.shareInOneMonth() + c.shareFilled()
	if len(c.counts) == 1 && c.filled >= minRows { // the day of the export
		score--
	}
	if patient := a.holders[Patient]; patient != nil {
		if further, patients := c.variants(patient); 10*further > patients {
			score += 0.3
		}
	}
	if c.words.HasAny(word.Visit | word.Other) {
		score -= 0.3
	}
	return score
}

// precedes reports whether a column is evidently a better time of sampling than another on the same days: it adds the
// time of day, or all results of a sample share it while each is reported at a time of its own.
func (c *column) precedes(other *column) bool {
	day := func(cell string) string { return strings.Join(datePart.FindAllString(cell, 3), " ") }
	same := 0
	for row, cell := range c.Cells {
		if cell != "" && day(cell) == day(other.Cells[row]) {
			same++
		}
	}
	if !c.mostly(timedCell) || c.filled < minRows {
		return false
	}
	if other.share(timedCell) == 0 {
		return same >= other.filled
	}
	return 2*same > other.filled && 3*len(c.counts) <= 2*len(other.counts) && !c.words.HasAny(word.Order|word.Visit)
}

// judgeTime chooses among the dates of a file. If no heading tells when the samples were taken, it dates the results by
// another event, such as their report.
func (a *Assignment) judgeTime() {
	const maxDates = 32
	held := a.holders[Time]
	dates := slices.DeleteFunc(a.free(), func(c *column) bool { return c.isBlank() || !c.suits(Time) })
	if a.declared[Time] || len(dates) == 0 || len(dates) > maxDates {
		return
	}
	scores := map[*column]float64{}
	for _, c := range dates {
		scores[c] = a.asTime(c)
	}
	slices.SortStableFunc(dates, func(x, y *column) int { return cmp.Compare(scores[y], scores[x]) })
	least := scores[dates[0]] - 0.15
	if held != nil && dates[0].filled < minRows {
		return
	}

	// A heading that speaks of the sample stands, unless its cells are clearly worse. One that only says "time"
	// competes with the columns that name no other event.
	if held != nil && a.asTime(held) > scores[dates[0]]-0.5 {
		if held.words.HasAny(word.Sampling | word.Sample) {
			return
		}
		least, scores[held] = a.asTime(held)-0.15, a.asTime(held)
		dates = slices.DeleteFunc(dates, func(c *column) bool {
			return c.words.HasAny(word.Report | word.Reception | word.Result | word.Order | word.Visit | word.Other)
		})
		dates = slices.Insert(dates, 0, held)
	}
	dates = slices.DeleteFunc(dates, func(c *column) bool { return scores[c] < least })
	likely := slices.DeleteFunc(slices.Clone(dates), func(c *column) bool {
		return slices.ContainsFunc(dates, func(other *column) bool { return other != c && other.precedes(c) })
	})

	best := likely[0] // a column precedes only those with more values or without a time of day, so one remains
	if best != held {
		a.give(Time, best, byDefault)
	}
	a.rivals[Time] = likely[1:]
	switch {
	case len(likely) > 1:
		a.basis[Time] = byDefault
	case best == held:
	case best.words.HasAny(word.Visit|word.Other) || len(best.counts) == 1 && best.filled >= minRows:
		a.faults[Time] = "it seems to date a stay or the export, and not each result"
	case best.words.saysNothing() || held != nil:
		a.basis[Time] = byValues
	}
}
