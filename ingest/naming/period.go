package naming

import (
	"regexp"
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/calendar"
)

// nameToken splits a name into numbers and words. A capital after a small letter begins a word, as in labsJan2025.
var nameToken = regexp.MustCompile(`[0-9]+|\p{Lu}+\p{Ll}*|[\p{Ll}\p{Lo}]+`)

// maxPeriodTokens is the length of the longest spelling, such as 2025年1月31日.
const maxPeriodTokens = 6

// mention is a run of tokens that spells a period.
type mention struct {
	calendar.Period
	first, last int
	doubtful    bool // a one-digit number beside a year may as well count wards or copies
}

// FindPeriod returns the period that a file name mentions, without a pattern: labs_01_2025.csv, Labor Jan 2025.xlsx.
// Failing a period of the given unit, it returns a day, which may be that of the export. It never guesses: a name
// that can be read in two ways, such as ward_12_2025_03.csv, has no period.
func FindPeriod(name string, unit calendar.Unit) (calendar.Period, bool) {
	tokens := nameToken.FindAllStringIndex(name, -1)
	all := mentions(name, tokens)
	for _, wanted := range []calendar.Unit{unit, calendar.Day} {
		found := slices.DeleteFunc(slices.Clone(all), func(m mention) bool { return m.Unit() != wanted })
		if slices.ContainsFunc(found, func(m mention) bool { return !m.doubtful }) {
			found = slices.DeleteFunc(found, func(m mention) bool { return m.doubtful })
		}
		if len(found) > 0 {
			differs := slices.ContainsFunc(found, func(m mention) bool { return m.Period != found[0].Period })
			return found[0].Period, !differs && !countsOtherwise(name, tokens, found[0])
		}
	}
	if unit != calendar.Month {
		return calendar.Period{}, false
	}
	return monthApartFromYear(name, tokens, all)
}

// mentions lists the spellings of periods that are not part of a longer one.
func mentions(name string, tokens [][]int) (all []mention) {
	for first, start := range tokens {
		if isGlued(name, tokens, first) {
			continue
		}
		for last := first; last < min(len(tokens), first+maxPeriodTokens); last++ {
			if p, ok := calendar.Parse(name[start[0]:tokens[last][1]]); ok {
				short := func(t []int) bool { return t[1]-t[0] == 1 && isDigit(name[t[0]]) }
				doubtful := last == first+1 && slices.ContainsFunc(tokens[first:last+1], short)
				all = append(all, mention{p, first, last, doubtful})
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(all), func(m mention) bool {
		contains := func(o mention) bool { return o != m && o.first <= m.first && m.last <= o.last }
		return slices.ContainsFunc(all, contains)
	})
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

// isGlued recognizes a short number that belongs to a code, like the 12 of H12.
func isGlued(name string, tokens [][]int, i int) bool {
	start, end := tokens[i][0], tokens[i][1]
	return i > 0 && tokens[i-1][1] == start && isDigit(name[start]) && end-start <= 2
}

// countsOtherwise recognizes a month that ends a range or an ambiguous day: Jan-Dec 2025, 01_02_2025.
func countsOtherwise(name string, tokens [][]int, m mention) bool {
	if m.Unit() != calendar.Month || m.first == 0 || m.first == m.last || isGlued(name, tokens, m.first-1) {
		return false
	}
	before, own := tokens[m.first-1], tokens[m.first]
	_, isMonth := calendar.Parse(name[before[0]:before[1]] + " 2000")
	beginsWithYear := isDigit(name[own[0]]) && own[1]-own[0] == 4
	return isMonth && !beginsWithYear && isDigit(name[before[0]]) == isDigit(name[own[0]])
}

// monthApartFromYear reads names such as 2025/labs January.csv, which have one year and one month name.
func monthApartFromYear(name string, tokens [][]int, all []mention) (calendar.Period, bool) {
	if len(all) == 0 || slices.ContainsFunc(all, func(m mention) bool { return m.Period != all[0].Period }) {
		return calendar.Period{}, false
	}

	var months []calendar.Period
	for _, t := range tokens {
		word := strings.ToLower(name[t[0]:t[1]])
		p, ok := calendar.Parse(word + " " + all[0].String())
		if ok && !isDigit(word[0]) && p.Unit() == calendar.Month {
			months = append(months, p)
		}
	}
	if months = slices.Compact(months); len(months) != 1 {
		return calendar.Period{}, false
	}
	return months[0], true
}
