package convert

import (
	"bytes"
	"slices"
)

// floatScale is the number of decimal places of a double below 0.1 that is printed in full.
const floatScale = 18

// isSmallFloat reports whether a cell with floatScale or more places looks like such a double. Exports of a fixed
// scale, such as DECIMAL(38,18), mostly end in zeros.
func isSmallFloat(cell []byte) bool {
	cell = bytes.TrimPrefix(cell, []byte("-"))
	return len(cell) > 3 && cell[0] == '0' && cell[2] == '0' && cell[len(cell)-1] != '0'
}

// SmallFloats lists the fields that seem to hold doubles, printed in full, that come close to zero. Further on they
// will come closer, and Python, R and most databases then write an exponent.
func (n *Inference) SmallFloats() (fields []int) {
	for field := range n.evidence {
		if e := &n.evidence[field]; e.smallFloat && !e.Sieved {
			fields = append(fields, field)
		}
	}
	return fields
}

// WithExponents returns a copy for deciding types, in which the listed fields have had a number with an exponent.
func (n *Inference) WithExponents(fields []int) *Inference {
	out := &Inference{rules: n.rules, rows: n.rows, evidence: slices.Clone(n.evidence)}
	for _, field := range fields {
		out.evidence[field].Classes[traitExponent].Count++
	}
	return out
}
