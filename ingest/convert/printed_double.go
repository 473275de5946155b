package convert

import (
	"bytes"
	"strconv"
	"strings"
)

// doubleDigits is the most significant digits with which a program prints a double.
const doubleDigits = 17

// exceedsDouble reports whether a fraction is more than a double printed in full. Unless thorough, it only counts.
func exceedsDouble(cell []byte, thorough bool) bool {
	digits := bytes.TrimLeft(trim(cell), "<>= +-0.,")
	n := len(digits)
	if leadingDigits(digits) < n {
		n-- // the decimal separator
	}
	if n > doubleDigits || n <= exactDigits || !thorough {
		return n > doubleDigits
	}

	text := strings.Replace(string(bytes.TrimLeft(trim(cell), "<>= +-")), ",", ".", 1)
	_, fraction, _ := strings.Cut(text, ".")
	x, err := strconv.ParseFloat(text, 64)
	return err != nil || strconv.FormatFloat(x, 'f', len(fraction), 64) != text &&
		strconv.FormatFloat(x, 'f', -1, 64) != text
}

// holdsDoubles recognizes computed values, which R and Python print with 15 to 17 digits. No DECIMAL suits them: the
// smaller a later value is, the more places it has.
func (e *Evidence) holdsDoubles(scale int) bool {
	return scale > maxWidenedScale && e.Whole+scale >= exactDigits && e.Whole <= exactDigits && !e.Precise
}
