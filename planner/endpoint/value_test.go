package endpoint

import (
	"strings"
	"testing"
	"time"
)

func TestValuesAreExactOrRefused(t *testing.T) {
	const refused = "refused"
	nines := strings.Repeat("9", 38)
	for name, cases := range map[string]map[string]string{
		"varchar":         {"007": "007", "": "", "\xff": refused},
		"TINYINT":         {"-128": "-128", "128": refused, "1.0": refused, "12abc": refused, "": refused},
		"BIGINT UNSIGNED": {"18446744073709551615": "18446744073709551615", "-1": refused},
		"DECIMAL(4,2)":    {"-1.5": "-1.50", "1.500": "1.50", "1.505": refused, "100": refused, "1e1": refused},
		"DECIMAL":         {"0.050": "0.05", "100": "100", "0.0": "0", nines: nines, nines + "9": refused},
		"DECIMAL(38,38)":  {"0.5": "0.5" + strings.Repeat("0", 37)},
		"DOUBLE":          {"1e3": "1000", "NaN": refused, "inf": refused, "1e999": refused, "0x1p2": refused},
		"BOOLEAN":         {"2": refused},
		"DATE":            {"1969-12-31": "1969-12-31", "2025-02-30": refused, "0000-01-01": refused},
		"TIMESTAMP": {
			"2025-03-01 09:30": "2025-03-01T08:30:00Z", "2025-03-01T09:30:00Z": "2025-03-01T09:30:00Z",
			"2025-03-01 09:30:00.0000001": refused,
		},
	} {
		typ, _ := ParseType(name)
		for text, want := range cases {
			got := refused
			if v, ok := parseValue(typ, text, time.FixedZone("", 3600)); ok {
				got = v.String()
			}
			if got != want {
				t.Errorf("%s %q: got %s, want %s", name, text, got, want)
			}
		}
	}
}
