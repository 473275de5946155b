package meaning

import (
	"regexp"
	"slices"
)

var datePart = regexp.MustCompile(`\d+|\pL{3,}`)

// shareInOneMonth returns the fraction of the rows whose date lies in the commonest month. Whether the day comes first or
// second need not be known: without one of the two, most dates of a monthly file are equal.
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
	if c.words.hasAny(aVisit | somethingElse) {
		score -= 0.3
	}
	return score
}

// judgeTime chooses among the dates of a file. If no heading tells when the samples were taken, it dates the results by
// another event, such as their report.
func (a *Assignment) judgeTime() {
	dates := slices.DeleteFunc(a.free(), func(c *column) bool { return c.isBlank() || !c.suits(Time) })
	if a.declared[Time] || len(dates) == 0 {
		return
	}
	scores := map[*column]float64{}
	for _, c := range dates {
		scores[c] = a.asTime(c)
	}
	slices.SortStableFunc(dates, func(x, y *column) int { return int(100 * (scores[y] - scores[x])) })
	best := dates[0]
	if held := a.holders[Time]; held != nil && (best.filled < minRows || a.asTime(held) > scores[best]-0.5) {
		return
	}

	a.give(Time, best, byDefault)
	for _, c := range dates[1:] {
		if scores[c] > scores[best]-0.15 {
			a.rivals[Time] = append(a.rivals[Time], c)
		}
	}
	if best.words.saysNothing() && len(a.rivals[Time]) == 0 {
		a.basis[Time] = byValues
	}
}
