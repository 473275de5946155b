package measure

import "regexp"

// SmallLiter is a regular expression for a liter that is written l, with or without a prefix, as in mmol/l, mg/dl and
// fl. Its group is the text before the l. UCUM allows both l and L; elsewhere case matters, as between mU and MU.
const SmallLiter = `((?:^|\PL)(?:mc|[dcmuµμnpf])?)l\b`

var smallLiter = regexp.MustCompile(SmallLiter)

// WithCapitalLiter gives both spellings of a unit one.
func WithCapitalLiter(unit string) string { return smallLiter.ReplaceAllString(unit, "${1}L") }
