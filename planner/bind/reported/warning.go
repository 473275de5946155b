package reported

import (
	"fmt"
	"strings"
	"unicode"

	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/schema"
)

// warning says "any", because it is also given where looking for them would cost or reveal too much.
func (f finding) warning() doubt.Doubt {
	code, subject := doubt.Limits, "limits (<x, >x)"
	if f.role == schema.TextRole {
		code, subject = doubt.Words, "words"
	}
	message := fmt.Sprintf("any %s in column %q %s", subject, f.name, f.advice())
	return doubt.Doubt{Code: code, Message: message}
}

func (f finding) hasMaskedSigns(tables Tables) bool {
	return f.role == schema.ComparatorRole && tables.MasksAlone(f.scan, f.column)
}

// maskedSigns is the doubt of a reader who sees numbers but not their signs. It holds whatever the rows are, since any
// probe would let that reader ask which results are limits.
func (f finding) maskedSigns() doubt.Doubt {
	message := fmt.Sprintf("the signs of column %q are masked, so any limits (<x, >x) count as measurements; "+
		"compute with LIMITS_AS(%s, 'limit') if you mean that, or ask for access to them", f.name, QuoteName(f.name))
	return doubt.Doubt{
		Code: doubt.Limits, Message: message,
		Test:   doubt.Finds(doubt.Any(&logical.Values{Rows: [][]schema.Value{nil}})),
		Figure: &doubt.Figure{Tally: func() logical.Node { return nil }, IsAnonymous: true},
	}
}

// figure counts the limits, or the words with digits, of each test.
func (j judge) figure() *doubt.Figure {
	tally := func() logical.Node {
		base, _ := j.scan.Table.Base(j.scan.Table.Columns[j.column])
		return doubt.Tally(doubt.Follow(j.root, j.tables.Budget(), func(n logical.Node) *doubt.Rows {
			if !doubt.Shows(n, j.scan) {
				return nil
			}
			rows := doubt.Where(n, "is not null", j.column)
			if j.role == schema.TextRole {
				rows = &logical.Filter{Input: rows, Cond: hasDigit(logical.ColumnRef(n, j.column))}
			}
			test := doubt.Label(n, j.tables.TestOf(j.scan, base))
			return doubt.NewRows(j.scan.Table, rows, []int{base}, test, doubt.Label(n, -1))
		}))
	}
	return &doubt.Figure{Value: j.name, Tally: tally}
}

func (f finding) advice() string {
	value, companion := QuoteName(f.name), QuoteName(f.role.Name(f.name))
	effect := "count as measurements"
	if f.role == schema.TextRole {
		effect = "count as NULL"
	}

	switch {
	case f.use == Returned && f.isFigure():
		return fmt.Sprintf("%s; say how they count with LIMITS_AS(%s, 'limit'), 'half' or 'zero'", effect, value)
	case f.use == Stored:
		return fmt.Sprintf("may be wrong or missing in the stored value; assign %s to a companion of the target "+
			"column, store AS_REPORTED(%s) as text, or compute with LIMITS_AS(%[2]s, 'half')", companion, value)
	case f.use == Returned:
		return fmt.Sprintf("are not shown as such; select AS_REPORTED(%s), or %s as well", value, companion)
	case f.isOrder:
		return fmt.Sprintf("%s in the order; order by LIMITS_AS(%s, 'limit'), or select %s as well",
			effect, value, companion)
	case f.use == grouped:
		return fmt.Sprintf("%s; group by AS_REPORTED(%s), or by %s as well", effect, value, companion)
	case f.role == schema.ComparatorRole && groupUseOf(f.at) == distinctCount:
		return fmt.Sprintf("%s; write COUNT(DISTINCT AS_REPORTED(%s))", effect, value)
	case f.use == compared && f.role == schema.ComparatorRole:
		return fmt.Sprintf("%s; write CERTAINLY_ABOVE(%s, x) or CERTAINLY_BELOW(%[2]s, x)", effect, value)
	case f.role == schema.ComparatorRole: // limits are the extreme results, so leaving them out would bias the rest
		return fmt.Sprintf("%s; say how they count with LIMITS_AS(%s, 'limit'), 'half' or 'zero', or put "+
			"PERCENTILE_SIGN(%[2]s, 0.5) beside a median", effect, value)
	}
	return fmt.Sprintf("%s; AS_REPORTED(%s) shows them, and COUNT(%s) says how many there are",
		effect, value, companion)
}

// QuoteName returns a column's name as advice should spell it.
func QuoteName(name string) string {
	if isPlainName(name) {
		return name
	}
	return "`" + name + "`"
}

func isPlainName(name string) bool {
	return name != "" && !strings.ContainsFunc(name, func(r rune) bool {
		return r != '_' && r != '.' && !unicode.IsLetter(r) && !unicode.IsDigit(r)
	})
}
