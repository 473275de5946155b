package renumber

import (
	"cmp"
	"maps"
	"slices"
)

// group is some rows before a statement, and the rows that have taken their place. Nothing tells which became which.
type group struct{ before, after []row }

// signature is equal for two rows that agree in some columns.
func (r *row) signature(columns []int) (sum uint64) {
	for _, column := range columns {
		sum += r.cells[column]
	}
	return sum
}

// splitByCells divides rows by the columns that the statement has left alone, which are those without a new value.
func (g group) splitByCells(columns int) []group {
	var kept []int
	for column := range columns {
		counts := map[uint64]int{}
		for _, r := range g.before {
			counts[r.cells[column]]++
		}
		hasNewValue := false
		for _, r := range g.after {
			counts[r.cells[column]]--
			hasNewValue = hasNewValue || counts[r.cells[column]] < 0
		}
		if !hasNewValue {
			kept = append(kept, column)
		}
	}

	signature := func(r row) uint64 { return r.signature(kept) }
	return split(g, signature, signature)
}

// splitByPatient divides rows with equal cells. If another row shows that 7 has become 007, so has this one. Without
// such a row, a patient is taken to have kept the number.
func splitByPatient(groups []group) (out []group) {
	became := map[Patient]Patient{}
	for _, g := range groups {
		if g.isPlain() {
			became[g.before[0].Patient] = g.after[0].Patient
		}
	}

	expected := func(r row) Patient { return cmp.Or(became[r.Patient], r.Patient) }
	for _, g := range groups {
		var rest group
		for _, part := range split(g, expected, func(r row) Patient { return r.Patient }) {
			if len(part.before) == len(part.after) {
				out = append(out, part)
				continue
			}
			rest.before = append(rest.before, part.before...)
			rest.after = append(rest.after, part.after...)
		}
		if len(rest.before) > 0 && len(rest.after) > 0 {
			out = append(out, rest)
		}
	}
	return out
}

func split[K comparable](g group, keyBefore, keyAfter func(row) K) []group {
	parts := map[K]group{}
	for _, r := range g.before {
		part := parts[keyBefore(r)]
		part.before = append(part.before, r)
		parts[keyBefore(r)] = part
	}
	for _, r := range g.after {
		part := parts[keyAfter(r)]
		part.after = append(part.after, r)
		parts[keyAfter(r)] = part
	}
	return slices.Collect(maps.Values(parts))
}

// isPlain reports whether the group takes the rows of one patient to one patient.
func (g group) isPlain() bool {
	return len(g.before) == len(g.after) && hasOnePatient(g.before) && hasOnePatient(g.after)
}

func hasOnePatient(rows []row) bool {
	return len(rows) > 0 && !slices.ContainsFunc(rows, func(r row) bool { return r.Patient != rows[0].Patient })
}

func countRows(rows []row, test func(row) bool) (n int) {
	for _, r := range rows {
		if test(r) {
			n++
		}
	}
	return n
}
