package renumber

import (
	"slices"
	"strings"
	"testing"
)

// rowsOf parses "A:12 B:13": a patient, and a digit for each cell.
func rowsOf(text string) (rows []row) {
	for word := range strings.FieldsSeq(text) {
		who, cells, _ := strings.Cut(word, ":")
		rows = append(rows, row{Patient: Patient{Identifier: who}, cells: []uint64{uint64(cells[0]), uint64(cells[1]) << 8}})
	}
	return rows
}

func TestRowsOfAnUpdateArePaired(t *testing.T) {
	for _, c := range []struct{ name, before, after, want string }{
		{"swapped numbers", "A:11 B:12", "B:11 A:12", "A>B B>A"},
		{"a value changes too", "A:11 B:22", "X:12 Y:22", "A>X B>Y"},
		{"only values change", "A:11 B:12", "A:13 B:14", "A>A B>B"},
		{"another row tells equal ones apart", "A:11 B:11 A:12", "X:11 Y:11 X:12", "A>X A>X B>Y"},
		{"nothing tells them apart", "A:11 B:11", "X:11 Y:11", "?"},
	} {
		var got []string
		for _, g := range splitByPatient(group{rowsOf(c.before), rowsOf(c.after)}.splitByCells(2)) {
			if g.isPlain() {
				got = append(got, g.before[0].Identifier+">"+g.after[0].Identifier)
			} else {
				got = append(got, "?")
			}
		}
		slices.Sort(got)
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %v", c.name, got)
		}
	}
}
