package meaning

import (
	"math"
	"strings"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/storage/word"
)

// isEmptyResult reports whether a load merges a cell as if it were empty.
func isEmptyResult(cell string) bool {
	sign, isSign := convert.SignOf([]byte(cell))
	return isSign && sign == ""
}

// beside compares two forms of the results. It counts the rows in which c says more than the other column, and those in
// which a load could not merge the two. signs may be nil; a sign that stands there is nothing new.
func (c *column) beside(other, signs *column) (more, clashes int) {
	for row, cell := range c.Cells {
		mine, theirs := []byte(cell), []byte(other.Cells[row])
		switch {
		case isEmptyResult(cell), cell == other.Cells[row]:
		case isEmptyResult(other.Cells[row]):
			isFiller := c.numbers[row] != 0 && convert.Outweighs([]byte("word"), mine) // a mask or a stand-in
			if c.counts[cell] > 0 && !isFiller {
				more++
			}
		case convert.Outweighs(theirs, mine):
		case !convert.Outweighs(mine, theirs):
			clashes++
		case signs == nil || c.numbers[row] != other.numbers[row]:
			more++
		}
	}
	return more, clashes
}

// judgeValue looks for results that the value's column lacks and another has, such as <0.5 beside an empty number.
func (a *Assignment) judgeValue() {
	for _, c := range a.free() {
		value, isNamed := a.holders[Value], c.words.score(Value) > 0
		isOfCulture := value != nil && a.holders[Organism] != nil && value.holdsFindings() // c may be the concentration
		if value == nil || value.isTyped() || isOfCulture || !isNamed && !c.words.saysNothing() {
			continue
		}
		more, clashes := c.beside(value, a.holders[Sign])
		lost, _ := value.beside(c, nil)
		switch {
		case more == 0:
			// The first <0.5 may come after the sample, and a column of numbers has no room for it.
			if clashes == 0 && isNamed && c.words.HasAny(word.Label) && value.words.HasAny(word.Numeral) {
				a.valueParts = append(a.valueParts, c)
			}
		case clashes > 0:
			if isNamed && c.holdsNumbers() && !a.declared[Value] {
				a.rivals[Value] = append(a.rivals[Value], c)
			} else if isNamed && clashes < more && !a.declared[Value] {
				a.faults[Value] = "column " + c.Heading + " has results that it lacks, and others that differ"
			}
		case lost == 0 && c.suits(Value) && !a.declared[Value]:
			a.give(Value, c, max(a.basis[Value], bySomeWords))
		default:
			a.valueParts = append(a.valueParts, c)
		}
	}
	a.dropRivals(Value, func(c *column) bool {
		_, clashes := c.beside(a.holders[Value], nil)
		return clashes == 0
	})
}

// ValueParts returns the headings of the columns that a load must merge with the value, apart from its sign.
func (a *Assignment) ValueParts() (headings []string) {
	for _, c := range a.valueParts {
		headings = append(headings, c.Heading)
	}
	return headings
}

// shareEqual returns the fraction of a column's filled rows in which another has the same number.
func (c *column) shareEqual(other *column) float64 {
	equal := 0
	for row, x := range c.numbers {
		if x == other.numbers[row] {
			equal++
		}
	}
	return float64(equal) / float64(max(c.filled, 1))
}

// holdsSigns reports whether at least a fraction of the filled cells are signs. Words may stand among codes.
func (c *column) holdsSigns(fraction float64) bool {
	return c.share(signCell) >= fraction || c.hasSignCodes && c.share(signCell) > 0.3 && c.share(numberCell) == 0
}

// limitsOf returns the numbers in a reference range. A limit that it lacks is infinite.
func limitsOf(cell string) (low, high float64, ok bool) {
	if at := strings.LastIndexByte(cell, ' '); at > 0 && unitCell.MatchString(cell[at+1:]) {
		cell = cell[:at]
	}
	lowText, highText, ok := convert.SplitRange([]byte(cell))
	low, high = math.Inf(-1), math.Inf(1)
	if lowText != nil {
		low = parseNumber(string(lowText))
	}
	if highText != nil {
		high = parseNumber(string(highText))
	}
	return low, high, ok && low <= high // the LOINC code 2345-7 is none
}

// holdsRanges reports whether most cells have both limits or an open range, and some have both.
func (c *column) holdsRanges() bool {
	all, closed := 0, 0
	for cell, n := range c.counts {
		if low, high, ok := limitsOf(cell); ok {
			all += n
			if !math.IsInf(high-low, 0) {
				closed += n
			}
		}
	}
	return !c.isTyped() && 2*all > c.filled && (closed > 0 || c.words.HasAny(word.Reference))
}

// encloses reports whether the ranges in a column hold many of the values, as bands of age would not.
func (c *column) encloses(value *column) bool {
	inside, both := 0, 0
	for row, x := range value.numbers {
		if low, high, ok := limitsOf(c.Cells[row]); ok && !math.IsNaN(x) {
			both++
			if low <= x && x <= high {
				inside++
			}
		}
	}
	return 5*inside > 2*both
}
