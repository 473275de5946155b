package convert

import "testing"

func TestCutFlag(t *testing.T) {
	for cell, want := range map[string]string{
		"5.9 H": "5.9", "3.1L": "3.1", "7.2 HH": "7.2", "1,2LL": "1,2", "<0.5 L": "<0.5", "140*": "140",
		"5.9 (H)": "5.9", "5.9[L]": "5.9", "-3 A": "-3", "4 N": "4", "9!": "9", "5.9 ↑": "5.9", "2↓↓": "2",

		"5.9": "", "H": "", "(H)": "", "< H": "", "**": "", "2 l": "", "5 mL": "", "5 U/L": "", "007A": "",
		"5.9 H)": "", "5.9 (H]": "", "5.9 HL": "", "5.9 H 3": "", "1+": "", "5 NA": "", "3-5 H": "",
	} {
		if got := string(cutFlag([]byte(cell))); got != want {
			t.Errorf("%q: got %q, want %q", cell, got, want)
		}
	}
}

func TestRespellKeepsTheFlag(t *testing.T) {
	if got, ok := (Spelling{Point: ',', Flagged: true}).Respell(nil, []byte("<1,234 (L)")); string(got) != "<1.234 (L)" || !ok {
		t.Errorf("got %q", got)
	}
}
