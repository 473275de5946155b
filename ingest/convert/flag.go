package convert

import (
	"bytes"

	"github.com/assaydb/assay/storage/plural"
)

// flags are the marks that laboratories print after a result. Longer ones come first. Lower case does not count, since
// 2 h and 2 l are hours and litres.
var flags = [...]string{"HH", "LL", "↑↑", "↓↓", "H", "L", "A", "N", "*", "!", "↑", "↓"}

// cutFlag returns the number before a flag, with its comparator: <0.5 for "<0.5 (L)". It returns nil for any other
// cell, which must be trimmed.
func cutFlag(cell []byte) []byte {
	if len(cell) < 2 || cell[len(cell)-1]-'0' <= 9 {
		return nil
	}

	var opening string
	switch cell[len(cell)-1] {
	case ')':
		opening = "("
	case ']':
		opening = "["
	}
	cell = cell[:len(cell)-len(opening)]

	for _, flag := range &flags {
		rest, hasFlag := bytes.CutSuffix(cell, []byte(flag))
		if !hasFlag {
			continue
		}
		rest, isOpened := bytes.CutSuffix(rest, []byte(opening))
		if rest = trim(rest); isOpened && isMeasurement(rest) {
			return rest
		}
		break
	}
	return nil
}

// isMeasurement reports whether a cell is a number or a limit. 007 is a code, so 007A is one too.
func isMeasurement(cell []byte) bool {
	var n numeral
	_, digits := cutComparator(cell)
	return len(digits) > 0 && n.scan(digits) && (!n.zeroPadded() || n.point != 0)
}

// HasFlag reports whether a cell is a number that is followed by a flag, such as 5.9 H.
func HasFlag(cell []byte) bool { return cutFlag(trim(cell)) != nil }

// MayHaveFlags reports whether CutFlags, if it is set, applies to a field.
func (r *Rules) MayHaveFlags(field int) bool {
	if field < 0 || field >= len(r.FlagFields) {
		return r.FlagFields == nil
	}
	return r.FlagFields[field]
}

func (r *Rules) cutsFlags(field int) bool { return r.CutFlags && r.MayHaveFlags(field) }

// SetFlagFields replaces Rules.FlagFields, for a file whose fields are named only after it was read. If that changes
// how some cell is read, the decisions are Partial.
func (n *Inference) SetFlagFields(fields []bool) {
	before := n.rules
	n.rules.FlagFields = fields
	for field := range n.evidence {
		if n.evidence[field].has(traitFlagged) && before.cutsFlags(field) != n.rules.cutsFlags(field) {
			n.misreadFlags = true
		}
	}
}

// missesFlags reports whether flags=cut would read some of the field's odd cells.
func (d *decider) missesFlags() bool {
	return d.e.has(traitFlagged) && !d.rules.CutFlags && d.rules.MayHaveFlags(d.field)
}

// flagAdvice ends a remark on odd cells.
const flagAdvice = "; flags=cut reads numbers that are followed by a flag, such as 5.9 H"

func (d *decider) noteFlags() {
	if flagged := d.e.Classes[traitFlagged]; flagged.Count > 0 && d.rules.cutsFlags(d.field) {
		d.warn("cells", "flags", flagged.Line, "has %s with a flag such as H or L (first in line %d), read without it",
			plural.Count(flagged.Count, "number"), flagged.Line)
		d.weigh(Routine)
	}
}
