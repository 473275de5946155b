package check

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"

	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/ingest/naming"
	"github.com/assaydb/assay/ingest/receipt"
)

// identifierName matches PatientID, pat_nr, sample_no, mrn, visit_occurrence_id and the like, but not lipid.
var identifierName = regexp.MustCompile(`(?i:^(id|mrn|seqn|pid|pat|patient|person|subject)$|subjid$|` +
	`[ _.-](id|no|nr|num|key)$|number$|nummer$)|[a-z]I[dD]$`)

// declared runs a steward's checks on the column at an ordinal. Every file brings new patients, samples and orders, and
// a finding would quote their numbers, so identifiers have neither codes nor a range.
func (c *comparer) declared(ordinal int, old, col *receipt.Column) {
	was, is := c.nullShares(old, col)
	if limit := c.checks.NullsChange; limit > 0 && math.Abs(is-was) > limit {
		c.add(describeNulls(finding.DeclaredCheck, col.Name, was, is))
	}

	t := c.file.Table
	isIdentifier := t.Columns[ordinal].ID == t.Subject.Column || identifierName.MatchString(col.Name)
	if isIdentifier && col.Name != c.measure.Test {
		return
	}
	if c.checks.NewCodes {
		c.newCodes(ordinal, old, col)
	}
	if c.checks.Ranges && c.leavesRange(old, col) {
		c.add(describeRange(finding.DeclaredCheck, old, col))
	}
}

// nullShares returns zeros if one of the two files is empty.
func (c *comparer) nullShares(old, col *receipt.Column) (was, is float64) {
	if c.before.Accepted == 0 || c.now.Accepted == 0 {
		return 0, 0
	}
	return float64(old.Nulls) / float64(c.before.Accepted), float64(col.Nulls) / float64(c.now.Accepted)
}

func describeNulls(kind finding.Kind, column string, was, is float64) receipt.Difference {
	percent := func(share float64) string { return strconv.FormatFloat(100*share, 'f', 1, 64) + " %" }
	return receipt.Difference{
		Kind: kind, Check: "nulls", Column: column, Before: percent(was), Now: percent(is),
		Text: fmt.Sprintf("column %q is NULL in %s of the rows, %s before", column, percent(is), percent(was)),
	}
}

// newCodes finds the values of a text column that no earlier period had.
func (c *comparer) newCodes(ordinal int, old, col *receipt.Column) {
	// Where the table names its test column, only that column has codes. Elsewhere, codes are values that repeat.
	const minRepeats = 3
	hasCodes := col.Name == c.measure.Test ||
		c.measure.Test == "" && c.before.Accepted-old.Nulls >= int64(minRepeats*old.Codes.Len())
	if !hasCodes || len(old.Codes) == 0 {
		return
	}

	fresh := slices.DeleteFunc(c.file.Totals.Profile.Values()[ordinal], old.Codes.Contains)
	if len(fresh) == 0 {
		return
	}
	for r := range c.older { // a rare code, such as the flag of a critical value, skips months
		if earlier := columnOf(r, col.Name); earlier != nil {
			fresh = slices.DeleteFunc(fresh, earlier.Codes.Contains)
		}
	}
	if len(fresh) > 0 {
		c.add(receipt.Difference{
			Kind: finding.DeclaredCheck, Check: "codes", Column: col.Name,
			Before: fmt.Sprintf("%d distinct", old.Codes.Len()), Now: listCodes(fresh),
			Text: fmt.Sprintf("column %q has values that it did not have before: %s", col.Name, listCodes(fresh)),
		})
	}
}

// listCodes quotes the first few of some codes.
func listCodes(codes []string) string {
	const maxListed = 5
	var quoted []string
	for _, code := range slices.Sorted(slices.Values(codes)) {
		quoted = append(quoted, strconv.Quote(code))
	}
	return naming.AbridgeTo(maxListed, quoted)
}

// leavesRange reports whether a numeric column has left its earlier range by more than that range's width, or has
// fallen to a third. After 3 to 7, anything from -1 to 11 passes, except for such ranges as 1 to 2.
func (c *comparer) leavesRange(old, col *receipt.Column) bool {
	lo, hi, hadValues := bounds(old)
	from, to, hasValues := bounds(col)
	width := hi - lo
	if !hadValues || !hasValues || width <= 0 {
		return false
	}

	isCounter := col.Type.IsInteger() && from > hi && to-from < 2*width // another unit would have stretched the range
	switch {
	case slices.Contains([]string{c.measure.Value, c.measure.RefLow, c.measure.RefHigh}, col.Name):
		width *= 100 // the ends belong to whichever tests happen to have them
	case isCounter:
		return false
	case lo > 0 && 3*from <= lo && 3*to <= hi && (to < lo || c.now.Accepted-col.Nulls >= manyCodes):
		return true
	}
	return from < lo-width || to > hi+width
}

func describeRange(kind finding.Kind, old, col *receipt.Column) receipt.Difference {
	was, is := old.Min+" to "+old.Max, col.Min+" to "+col.Max
	return receipt.Difference{
		Kind: kind, Check: "range", Column: col.Name, Before: was, Now: is,
		Text: fmt.Sprintf("column %q ranges from %s, %s before", col.Name, is, was),
	}
}

func bounds(c *receipt.Column) (lo, hi float64, ok bool) {
	lo, err := strconv.ParseFloat(c.Min, 64)
	if err != nil {
		return 0, 0, false
	}
	hi, err = strconv.ParseFloat(c.Max, 64)
	return lo, hi, err == nil
}
