package blueprint_test

import (
	"fmt"
	"strings"
	"testing"
)

// withColumns returns a month with more columns, which have the same cells in every row.
func withColumns(m int, headings, cells string, edits ...string) string {
	return month(m, append([]string{";status$", ";status;" + headings, ";final$", ";final;" + cells}, edits...)...)
}

func TestValueKeepsItsUnit(t *testing.T) {
	file := withColumns(1, "Value;standard_unit", "0,5;g/L", ";value;unit;", ";original_value;original_unit;")
	if m := propose(t, file).Measure; m.Value != "original_value" || m.Unit != "original_unit" {
		t.Errorf("the set-up pairs %s with %s", m.Value, m.Unit)
	}
}

func TestRivalHeadingsAreAsked(t *testing.T) {
	p := setUp(t, month(1))
	for _, file := range []string{
		withColumns(1, "Value;standard_unit", "0,5;g/L", ";value;unit;", ";original_value;original_unit;"),
		withColumns(1, "MRN", "700123", `;5000300\d+;`, ";Some Name;"),
		withColumns(1, "Unit", "ICU", ";unit;", ";Result units;"),
	} {
		p.asks(file, january, "")
	}
}

func TestClocksOfASample(t *testing.T) {
	for _, c := range [][3]string{ // most cells, that of the first day, and its time
		{"705", "5", "2025-01-01T00:05"}, {"70500", "1530", "2025-01-01T00:15:30"}, {"07:05", "unknown", "2025-01-01"},
	} {
		file := month(1, "taken", "date;time", "-01 07:05", "-01;"+c[1], " 07:05", ";"+c[0])
		p := setUp(t, file)
		p.send(file, january, "")
		p.wantRows("results", c[2], 2)
	}
}

func TestCellsThatChangeOthers(t *testing.T) {
	setUp(t, month(1, "final", "F")).send(month(1, "final", "D"), january, "withdraws most of this file")
	setUp(t, month(1)).send(month(1, `5000300\d+`, ""), january, "empty in every row")
	setUp(t, month(1)).send(withColumns(1, "AMPM", "PM"), january+"&columns=AMPM:", "stored without it")

	p := setUp(t, withColumns(1, "operator", ""))
	if _, err := p.try(withColumns(1, "operator", "jd"), january); !strings.Contains(fmt.Sprint(err), "columns=HEADING:") {
		t.Errorf("staff in the column of signs: %v", err)
	}
	p.send(withColumns(1, "operator", "jd"), january+"&columns=operator:", "")

	urine := month(1, ";status", ";specimen_status", "final", "voided")
	p = setUp(t, urine)
	p.send(urine, january, "")
	p.wantRows("results", "voided", 56)
}
