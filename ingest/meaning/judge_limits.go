package meaning

import (
	"cmp"
	"math"
	"slices"

	"github.com/assaydb/assay/storage/word"
)

// bounded is a choice of columns for the value and its two limits.
type bounded struct {
	low, high, value *column
	misfit           float64 // less is better
}

// judgeLimits completes the value and its two limits with the columns that behave most like them. Limits go with each
// other, have few values, and enclose most results tightly. That also tells which limits belong to which value in a
// file that has each result in two units.
func (a *Assignment) judgeLimits() {
	var found []bounded
	values := a.numbersFor(Value)
	highs := a.numbersFor(High)
	for _, low := range a.numbersFor(Low) {
		for _, high := range highs {
			if low.shareAbove(high) > 0 || high.shareAbove(low) <= 0.9 {
				continue
			}
			further, lows := high.variants(low)
			ranges := lows + further
			for _, value := range values {
				isRange := ranges <= 2*min(lows, len(high.counts)) && 2*ranges <= len(value.counts)
				if outside := low.shareAbove(value) + value.shareAbove(high); isRange && outside <= 0.5 {
					found = append(found, bounded{low, high, value, outside + 2*looseness(low, high)})
				}
			}
		}
	}
	// The numbers of wards and orders may enclose everything, but so loosely that they say nothing.
	found = slices.DeleteFunc(found, func(b bounded) bool { return len(found) > 1 && looseness(b.low, b.high) > 0.9 })
	if len(found) == 0 {
		return
	}
	slices.SortStableFunc(found, func(x, y bounded) int {
		return cmp.Or(cmp.Compare(x.misfit, y.misfit), y.value.filled-x.value.filled)
	})

	best := found[0]
	for role, c := range map[Role]*column{Low: best.low, High: best.high, Value: best.value} {
		if a.holders[role] != c {
			a.holders[role], a.basis[role] = c, byValues
		}
		if role != Value {
			a.rivals[role], a.basis[role] = nil, min(a.basis[role], byValues)
		}
	}
	for _, b := range found[1:] {
		if b.misfit < best.misfit+0.05 && b.value != best.value && !slices.Contains(a.rivals[Value], b.value) {
			a.rivals[Value] = append(a.rivals[Value], b.value)
		}
	}
}

// numbersFor returns the columns that could have a role in judgeLimits.
func (a *Assignment) numbersFor(role Role) []*column {
	const maxCandidates = 16 // more are those of a file with a column for each test
	held := a.holders[role]
	all := slices.DeleteFunc(a.free(), func(c *column) bool {
		mayBe := role != Value && c.words.score(role) > 0 ||
			held == nil && (word.Reference|word.From|word.To).HasAll(c.words.Concepts)
		isSerial := c.mostly(longNumberCell) && !c.holdsFractions() && len(c.counts) > c.filled/2
		variesTooMuch := role != Value && 2*len(c.counts) > c.filled
		return !mayBe || c.filled < minRows || !c.holdsNumbers() || isSerial || variesTooMuch
	})
	if a.declared[role] || len(all) > maxCandidates {
		all = nil
	}
	if held != nil {
		all = slices.Insert(all, 0, held)
	}
	return all
}

// looseness is near 0 for ranges such as 135 to 145, and 1 for those from 0 to anything.
func looseness(low, high *column) float64 {
	sum, n := 0.0, 0.0
	for row, x := range low.numbers {
		if width := (high.numbers[row] - x) / (math.Abs(high.numbers[row]) + math.Abs(x)); !math.IsNaN(width) {
			sum, n = sum+width, n+1
		}
	}
	return sum / max(n, 1)
}
