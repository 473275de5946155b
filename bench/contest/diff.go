package contest

import (
	"cmp"
	"fmt"
	"math"
	"math/big"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/assaydb/assay/bench/engine"
	"github.com/assaydb/assay/storage/plural"
)

// tolerance is the relative error allowed between floating-point values.
const tolerance = 1e-6

// Difference describes the first difference between two results, or returns "" if they are equal.
//
// A column that either engine computes in floating point must agree to six significant digits, or to the last digit of
// the other engine's decimal type. Other numbers must be equal (2.50 equals 2.5), and timestamps are normalized. Row
// order is ignored: on a mismatch, both sides are sorted and compared again.
func Difference(a, b *engine.Result) string {
	if len(a.Columns) != len(b.Columns) {
		return fmt.Sprintf("%s against %d", plural.Count(len(a.Columns), "column"), len(b.Columns))
	}
	if len(a.Rows) != len(b.Rows) {
		return fmt.Sprintf("%s against %d", plural.Count(len(a.Rows), "row"), len(b.Rows))
	}

	inexact := make([]bool, len(a.Columns))
	for i := range inexact {
		inexact[i] = a.Columns[i].Inexact || b.Columns[i].Inexact
	}

	left, right := parseRows(a, inexact), parseRows(b, inexact)
	first := firstMismatch(left, right, a.Columns)
	if first == "" {
		return ""
	}

	slices.SortFunc(left, compareRows)
	slices.SortFunc(right, compareRows)
	if firstMismatch(left, right, a.Columns) == "" {
		return ""
	}
	return first
}

// value is a cell normalized for comparison.
type value struct {
	text    string   // the engine's output, with timestamps normalized
	number  *big.Rat // nil if not numeric
	null    bool
	inexact bool    // compare with tolerance
	unit    float64 // a decimal's unit in the last place; 0 for floating point
}

func parseRows(a *engine.Result, inexact []bool) [][]value {
	out := make([][]value, len(a.Rows))
	for i, row := range a.Rows {
		out[i] = make([]value, len(row))
		for j, cell := range row {
			v := parseValue(cell)
			v.inexact = inexact[j]
			if _, fraction, ok := strings.Cut(v.text, "."); ok && !a.Columns[j].Inexact {
				v.unit = math.Pow10(-len(fraction))
			}
			out[i][j] = v
		}
	}
	return out
}

var timestamp = regexp.MustCompile(`^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(\.\d+)?Z?$`)

func parseValue(cell *string) value {
	if cell == nil {
		return value{null: true}
	}

	v := value{text: *cell}
	if m := timestamp.FindStringSubmatch(v.text); m != nil {
		v.text = m[1] + " " + m[2] + strings.TrimRight(strings.TrimRight(m[3], "0"), ".")
		return v
	}

	switch v.text {
	case "true":
		v.text = "1"
	case "false":
		v.text = "0"
	}

	// big.Rat also accepts fractions and hexadecimal, so check for a plain number first.
	if f, err := strconv.ParseFloat(v.text, 64); err == nil && !math.IsInf(f, 0) && !math.IsNaN(f) &&
		!strings.ContainsAny(v.text, "_xXpP") {
		v.number, _ = new(big.Rat).SetString(v.text)
	}
	return v
}

func (v value) equal(w value) bool {
	if v.null || w.null {
		return v.null && w.null
	}
	if v.number == nil || w.number == nil {
		return v.text == w.text
	}
	if !v.inexact {
		return v.number.Cmp(w.number) == 0
	}

	a, _ := v.number.Float64()
	b, _ := w.number.Float64()
	// A decimal type may round or truncate its last digit.
	return math.Abs(a-b) <= max(math.Abs(a), math.Abs(b))*tolerance+max(v.unit, w.unit)*1.000001
}

func compareRows(a, b []value) int {
	for i := range a {
		if c := a[i].compare(b[i]); c != 0 {
			return c
		}
	}
	return 0
}

// compare orders values. Inexact numbers are rounded first, so that noise in the last digits does not affect the order.
func (v value) compare(w value) int {
	switch {
	case v.null || w.null:
		return cmp.Compare(boolToInt(!v.null), boolToInt(!w.null))
	case v.number != nil && w.number != nil && v.inexact:
		a, _ := v.number.Float64()
		b, _ := w.number.Float64()
		return cmp.Compare(strconv.FormatFloat(a, 'e', 3, 64), strconv.FormatFloat(b, 'e', 3, 64))
	case v.number != nil && w.number != nil:
		return v.number.Cmp(w.number)
	}
	return cmp.Compare(v.text, w.text)
}

func boolToInt(b bool) int {
	if b {
		return 1
	}
	return 0
}

func firstMismatch(a, b [][]value, columns []engine.Column) string {
	for i := range a {
		for j := range a[i] {
			if !a[i][j].equal(b[i][j]) {
				return fmt.Sprintf("row %d, column %s: %s against %s", i+1, columns[j].Name, a[i][j], b[i][j])
			}
		}
	}
	return ""
}

func (v value) String() string {
	if v.null {
		return "NULL"
	}
	return strconv.Quote(v.text)
}
