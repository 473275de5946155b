package dialect

// rangeSeparator joins the two columns of a mapping's entry for a reference range, as in Range:ref_low..ref_high.
const rangeSeparator = ".."

// RangeTarget returns what a mapping names for a heading that has both limits of a reference range in one cell.
func RangeTarget(low, high string) string { return low + rangeSeparator + high }
