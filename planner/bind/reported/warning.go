package reported

import (
	"fmt"
	"strings"
	"unicode"

	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/storage/schema"
)

// warning says "any", because it is also given where looking for them would cost or reveal too much.
func (f finding) warning() doubt.Doubt {
	code, subject := "limits-as-values", "limits (<x, >x)"
	if f.role == schema.TextRole {
		code, subject = "words-as-null", "words"
	}
	message := fmt.Sprintf("any %s in column %q %s", subject, f.name, f.advice())
	return doubt.Doubt{Code: code, Message: message}
}

func (f finding) advice() string {
	value, companion := QuoteName(f.name), QuoteName(f.role.Name(f.name))
	effect := "count as measurements"
	if f.role == schema.TextRole {
		effect = "count as NULL"
	}

	switch {
	case f.use == Stored:
		return fmt.Sprintf("may be wrong or missing in the stored value; assign %s to a companion of the target "+
			"column, or store AS_REPORTED(%s) as text", companion, value)
	case f.use == Returned:
		return fmt.Sprintf("are not shown as such; select AS_REPORTED(%s), or %s as well", value, companion)
	case f.use == grouped:
		return fmt.Sprintf("%s; group by AS_REPORTED(%s), or by %s as well", effect, value, companion)
	case f.use == compared && f.role == schema.ComparatorRole:
		return fmt.Sprintf("%s; write CERTAINLY_ABOVE(%s, x) or CERTAINLY_BELOW(%[2]s, x)", effect, value)
	case f.role == schema.ComparatorRole: // limits are the extreme results, so leaving them out would bias the rest
		return fmt.Sprintf("%s; put PERCENTILE_SIGN(%s, 0.5) beside a median, or give the bounds of a mean as in "+
			"/docs/cookbook#results-below-a-limit-of-detection", effect, value)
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
