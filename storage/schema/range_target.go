package schema

import (
	"slices"
	"strings"
)

// RangeSeparator joins the two columns of a mapping's entry for a reference range, as in Range:ref_low..ref_high.
const RangeSeparator = ".."

// RangeColumns returns the two columns that the target of a mapping's entry names, if it stands for a reference range.
// The name of a column of t never does. t is nil if the table does not exist yet.
func (t *Table) RangeColumns(target string) (low, high string, ok bool) {
	has := func(name string) bool { return t != nil && t.Column(name) >= 0 }
	if !strings.Contains(target, RangeSeparator) || has(target) {
		return "", "", false
	}

	// R writes names such as Glucose..mg.dL., so names with further dots must be those of existing columns.
	isPlain := strings.Count(target, ".") == len(RangeSeparator)
	for i := range len(target) {
		rest, found := strings.CutPrefix(target[i:], RangeSeparator)
		low, high = strings.TrimSpace(target[:i]), strings.TrimSpace(rest)
		areTwo := found && low != "" && high != "" && !strings.EqualFold(low, high)
		if areTwo && (isPlain || has(low) && has(high)) {
			return low, high, true
		}
	}
	return "", "", false
}

// FilledColumns returns the one or two columns that the target of a mapping's entry names.
func (t *Table) FilledColumns(target string) []string {
	if low, high, ok := t.RangeColumns(target); ok {
		return []string{low, high}
	}
	if s, ok := t.ParseSpecimenTarget(target); ok {
		return slices.DeleteFunc([]string{s.Test, s.Column}, func(name string) bool { return name == "" })
	}
	return []string{target}
}
