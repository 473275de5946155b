package convert

import (
	"iter"
	"strings"
)

// Some data models have codes for the sign of a result. An empty sign says that the result is no number.
var (
	omopSigns = map[string]string{
		"0": "", "4172703": "=", "4171756": "<", "4171754": "<=", "4172704": ">", "4171755": ">=",
	}
	i2b2Signs    = map[string]string{"E": "=", "L": "<", "G": ">"} // the same column has the results that are words
	pcornetSigns = map[string]string{"TX": "", "NI": "", "UN": "", "OT": ""}
)

// SignCodes returns the signs for the codes in a field, or nil if it has none that SignOf lacks. One cell cannot tell:
// 4171756 may be a viral load, and L a flag. The caller must not modify the result.
func SignCodes(heading string, cells iter.Seq[[]byte]) map[string]string {
	var filled, concepts, zeros, equals, letters, pcornetEquals int
	for cell := range cells {
		if sign, isSign := SignOf(cell); isSign && sign == "" {
			continue
		}
		filled++
		if _, isConcept := omopSigns[string(cell)]; isConcept {
			concepts++
		}
		switch {
		case string(cell) == "0":
			zeros++
		case string(cell) == "E":
			equals++
		case string(cell) == "EQ":
			pcornetEquals++
		case len(cell) == 1 || cell[0]-'0' <= 9:
			letters++
		}
	}

	heading = strings.ToLower(heading)
	switch {
	case concepts == filled && (concepts > zeros || strings.Contains(heading, "operator")):
		return omopSigns
	case equals > letters, heading == "tval_char":
		return i2b2Signs
	case pcornetEquals > 0, heading == "result_modifier":
		return pcornetSigns
	}
	return nil
}
