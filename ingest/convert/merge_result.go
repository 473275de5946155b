package convert

import (
	"bytes"
	"math"
	"regexp"
	"strconv"
)

// Many systems export a result twice: as it was reported, and as a number. Either may say less than the other:
//
//	reported   numeric   the result
//	<0.5       0.5       <0.5
//	4.10       4.1       4.10
//	negative   9999999   negative
//	___        100       100

var (
	maskedCell  = regexp.MustCompile(`^_{2,}$`)
	standInCell = regexp.MustCompile(`^(0|-1|-9{2,}|9{5,})([.,]0+)?$`) // where a numeric column has no number to give
)

// Outweighs reports whether one form of a result says all that the other does. Neither is empty.
func Outweighs(cell, other []byte) bool {
	sign, digits := cutComparator(cell)
	x, isNumber := roughNumber(digits)
	switch {
	case maskedCell.Match(other):
		return true
	case maskedCell.Match(cell):
		return false
	case standInCell.Match(other) && (!isNumber || sign != ""):
		_, isSign := SignOf(cell)
		isDay := len(cell) > 0 && cell[0]-'0' <= 9 && MayBeDay(cell) // beside a date, 0 is midnight
		return !isSign && !isDay
	}
	y, isCopy := roughNumber(other)
	return isNumber && isCopy && math.Abs(x-y) <= 1e-6*math.Abs(x) // the copy may have been a float
}

// roughNumber reads a number with a decimal point or comma, well enough to compare it.
func roughNumber(cell []byte) (float64, bool) {
	x, err := strconv.ParseFloat(string(bytes.Replace(cell, []byte(","), []byte("."), 1)), 64)
	return x, err == nil && !math.IsNaN(x) && !math.IsInf(x, 0)
}
