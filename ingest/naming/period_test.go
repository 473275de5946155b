package naming_test

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/naming"
	"github.com/assaydb/assay/storage/calendar"
)

func TestFindPeriod(t *testing.T) {
	for want, names := range map[string]string{
		"2025-01": "2025-01.csv|labs_202501.csv.gz|Labor Jan 2025.xlsx|01_2025.csv|H12_01_2025.csv|H12_2025_01.csv|" +
			"labs2025-1.csv|1.2025.csv|labsJan2025.csv|JANUARY-2025 (2).csv|2025/01/labs.csv|2025/labs Jänner.csv|" +
			"ward_3_2025_01.csv|Jan_2025_2.csv|2025M01.csv|012025.csv|2025-01 exported 2025-02-03.csv|" +
			"2025年1月.csv|enero de 2025.csv|2025 janvier.csv|2025/2025-01.csv|01 January 2025/2025-01.csv",
		"2025-02-03": "export_2025-02-03.csv|labs 20250203.csv|03.02.2025.csv",
		"": "labs.csv|labs_2025.csv|H12_2025.csv|january.csv|Jan 25.csv|ward_12_2025_03.csv|01_02_2025.csv|" +
			"2025-01 to 2025-12.csv|Jan-Dec 2025.csv|2025-Q1.csv|2025/part_01.csv|2025-13.csv|123456.csv|",
	} {
		for name := range strings.SplitSeq(names, "|") {
			var got string
			if p, ok := naming.FindPeriod(name, calendar.Month); ok {
				got = p.String()
			}
			if got != want {
				t.Errorf("%q mentions %q, want %q", name, got, want)
			}
		}
	}

	if p, _ := naming.FindPeriod("labs Q2 2025.csv", calendar.Quarter); p.String() != "2025-Q2" {
		t.Errorf("the quarter is %s", p)
	}
}
