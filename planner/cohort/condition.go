package cohort

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/planner/naming"
	"github.com/assaydb/assay/storage/schema"
)

// The console translates the filters of its questions alike, in http/ui/src/ask/condition.ts. A cohort is translated
// here because a steward approves its criteria, and must not depend on SQL from the applicant. A test compares the two.

var comparisons = map[string]string{"is": "=", "min": ">=", "max": "<=", "above": ">", "below": "<"}

var plainNumber = regexp.MustCompile(`^-?\d{1,18}(\.\d{1,18})?$`)

// operand is what a condition tests.
type operand struct {
	sql  string
	typ  schema.Type
	sign string // the SQL of its comparator, if it can be a limit such as <5
}

func (s *selection) addConditions() error {
	for _, first := range s.Where {
		var terms []string
		for i, c := range append([]Condition{first}, first.Or...) {
			if i > 0 && len(c.Or) > 0 || i > maxValues {
				return errBad("the alternatives of a condition form one list of at most %d", maxValues)
			}
			term, err := s.condition(c)
			if err != nil {
				return err
			}
			terms = append(terms, term)
		}
		s.require("(%s)", strings.Join(terms, " OR "))
	}
	return nil
}

func (s *selection) condition(c Condition) (string, error) {
	column, err := s.column(c.Column)
	takesList := c.Op == "" || c.Op == "oneOf" || c.Op == "noneOf"
	switch {
	case err != nil:
		return "", err
	case naming.IsIdentifier(s.table, column.Name):
		return "", errBad("a cohort cannot name patients, since others read it and no erasure reaches it").
			WithHint("load them as a table with a subject, and ask for any row of that")
	case takesList && (len(c.Values) == 0 || len(c.Values) > maxValues):
		return "", errBad("the condition on %q needs 1 to %d values", column.Name, maxValues)
	case c.Op == "" && c.Value+c.To+c.AgeAt != "":
		return "", errBad(`the condition on %q needs an "op"`, column.Name)
	case c.Op == "" && column.Type.IsNumeric() && s.table.Column(schema.ComparatorRole.Name(column.Name)) >= 0:
		return matchesAny(bareNumber(schema.QuoteName(column.Name)), c.Values), nil
	case c.Op == "":
		return matchesAny(schema.QuoteName(column.Name), c.Values), nil
	case slices.Contains([]string{"outside", "inside", "high", "low"}, c.Op):
		return s.rangeCondition(column, c.Op)
	}

	x, err := s.operand(column, c)
	if err != nil {
		return "", err
	}
	return x.meets(c)
}

// bareNumber returns the SQL for a result without its sign. A list of values matches by that.
func bareNumber(column string) string { return "LIMITS_AS(" + column + ", 'limit')" }

func matchesAny(column string, patterns []string) string {
	var terms, exact []string
	for _, v := range patterns {
		if prefix, ok := strings.CutSuffix(v, "*"); ok {
			terms = append(terms, "STARTS_WITH("+column+", "+schema.QuoteText(prefix)+")")
		} else {
			exact = append(exact, v)
		}
	}
	if len(exact) > 0 {
		terms = append(terms, column+" IN "+List(exact))
	}
	return strings.Join(terms, " OR ")
}

func (s *selection) operand(column schema.Column, c Condition) (operand, error) {
	if c.AgeAt != "" {
		return s.age(column, c.AgeAt)
	}
	if column.Type.IsTemporal() { // "up to January 31" includes that whole day
		return operand{sql: "DATE(" + s.localTime(column) + ")", typ: schema.TypeDate}, nil
	}

	// With standard values, the value and its reference range are the converted ones.
	name, hasUnit := map[string]string{
		s.declared.Value: s.results.Value, s.declared.RefLow: s.results.RefLow, s.declared.RefHigh: s.results.RefHigh,
	}[column.Name]
	name = cmp.Or(name, column.Name)
	x := operand{sql: schema.QuoteName(name), typ: column.Type}
	if s.table.Column(schema.ComparatorRole.Name(column.Name)) >= 0 {
		x.sign = schema.QuoteName(schema.ComparatorRole.Name(name))
	}
	if hasUnit && c.Op != "empty" && c.Op != "filled" {
		return x, s.checkComparable()
	}
	return x, nil
}

// age returns the whole years from a date of birth to what Condition.AgeAt names.
func (s *selection) age(born schema.Column, at string) (operand, error) {
	if !born.Type.IsTemporal() {
		return operand{}, errBad("column %q has no dates or times", born.Name)
	}
	var then string
	switch {
	case at == IndexColumn:
		then, s.usesIndex = "events._index", true
	case isDay(at):
		then = schema.QuoteText(at)
	default:
		column, err := s.timeColumn(at)
		if err != nil {
			return operand{}, err
		}
		then = s.localTime(column)
	}
	sql := fmt.Sprintf("TIMESTAMPDIFF(YEAR, DATE(%s), DATE(%s))", s.localTime(born), then)
	return operand{sql: sql, typ: schema.TypeInt64}, nil
}

func isDay(text string) bool {
	_, err := time.Parse(time.DateOnly, text)
	return err == nil
}

func (s *selection) rangeCondition(column schema.Column, op string) (string, error) {
	if column.Name != s.declared.Value || s.declared.RefLow+s.declared.RefHigh == "" {
		return "", errBad("column %q has no reference range", column.Name)
	}
	s.reads = append(s.reads, s.declared.RefLow, s.declared.RefHigh)
	low, high := Results{Columns: s.declared}.OutOfRange()
	outside := fmt.Sprintf("COALESCE(%s OR %s, %[1]s, %[2]s)", low, high) // a range may have only one end
	return map[string]string{"low": low, "high": high, "outside": outside, "inside": "NOT " + outside}[op], nil
}

// meets returns the SQL of a condition with an operator. The negative ones keep the rows that have no value.
func (x operand) meets(c Condition) (string, error) {
	text := "CAST(" + x.sql + " AS CHAR)"
	listed := x.sql
	if x.sign != "" {
		listed = bareNumber(x.sql)
	}

	switch c.Op {
	case "empty":
		return x.sql + " IS NULL", nil
	case "filled":
		return x.sql + " IS NOT NULL", nil
	case "oneOf":
		return listed + " IN " + List(c.Values), nil
	case "noneOf":
		return "(" + listed + " IN " + List(c.Values) + ") IS NOT TRUE", nil
	case "starts":
		return "STARTS_WITH(" + text + ", " + schema.QuoteText(c.Value) + ")", nil
	case "contains":
		return "INSTR(LOWER(" + text + "), LOWER(" + schema.QuoteText(c.Value) + ")) > 0", nil
	case "not":
		equal, err := x.compare("is", c.Value)
		return "(" + equal + ") IS NOT TRUE", err
	case "between":
		lower, badLower := x.compare("min", c.Value)
		upper, badUpper := x.compare("max", c.To)
		return lower + " AND " + upper, cmp.Or(badLower, badUpper)
	}
	return x.compare(c.Op, c.Value)
}

// compare holds only where it is certain: >60 is above 60 and at least 60, but it is not 60.
func (x operand) compare(op, value string) (string, error) {
	symbol, known := comparisons[op]
	isTruth := x.typ.Kind == schema.Boolean && (value == "true" || value == "false")
	switch {
	case !known:
		return "", errBad("a condition has no op %.40q", op).WithHint("use is, not, min, max, above, below, between, " +
			"oneOf, noneOf, starts, contains, empty, filled, outside, inside, high or low")
	case isTruth:
	case x.typ.IsNumeric() && !plainNumber.MatchString(value):
		return "", errBad("%.40q is not a number such as 6.5", value)
	case x.typ.IsTemporal() && !isDay(value):
		return "", errBad("%.40q is not a day such as 2025-01-31", value)
	case !x.typ.IsNumeric():
		value = schema.QuoteText(value)
	}

	plain := x.sql + " " + symbol + " " + value
	switch {
	case x.sign == "":
		return plain, nil
	case op == "above" || op == "below":
		return fmt.Sprintf("CERTAINLY_%s(%s, %s)", strings.ToUpper(op), x.sql, value), nil
	}
	uncertain := map[string]string{"min": "'<', '<='", "max": "'>', '>='", "is": "'<', '<=', '>', '>='"}[op]
	return fmt.Sprintf("%s AND COALESCE(%s, '=') NOT IN (%s)", plain, x.sign, uncertain), nil
}
