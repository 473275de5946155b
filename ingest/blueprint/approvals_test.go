package blueprint_test

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/ingesttest"
	"github.com/assaydb/assay/raft/catalog"
)

const april, may = "period=2025-04", "period=2025-05"

func (p *platform) setChecks(body string) {
	table, _ := p.Log.Snapshot().Table("results")
	doc := catalog.Document{Kind: catalog.ChecksKind, Table: table.ID, Body: body}
	ingesttest.Must(p.Log.Propose(p.t.Context(), &catalog.PutDocument{Document: doc, At: 1}))
}

// onDays returns the edit that replaces a pattern in the potassium results of some days.
func onDays(days, pattern, text string) []string {
	return []string{`^(00\d(?:` + days + `)2.*?)` + pattern, "${1}" + text}
}

func TestApprovalCoversItsShare(t *testing.T) {
	for warning, edit := range map[string][2]string{
		"without a number":          {`;K;4,\d`, ";K;5,9 hem"},
		"typographic minus":         {`;K;4`, ";K;−4"},
		`"patient" is empty`:        {`;5000300\d+`, ";"},
		`"patient" has a placehold`: {`;5000300\d+`, ";NULL"},
		`"test" is empty`:           {";K;", ";;"},
		`"taken" is empty`:          {";2025[^;]*", ";"},
	} {
		t.Run(warning, func(t *testing.T) {
			on := func(m int, days string) string { return month(m, onDays(days, edit[0], edit[1])...) }
			p := setUp(t, month(1, "NA;131", "NA;pending"))
			p.send(month(1), january, "")
			p.hold(on(2, "05"), february, warning)
			if r := p.send(on(3, "0[5-8]"), march, ""); !strings.Contains(strings.Join(r.Notes, " "), warning) {
				t.Errorf("the notes are silent: %q", r.Notes)
			}
			p.hold(on(4, "0[1-9]"), april, warning) // about twice March, but nine times what was approved
			p.send(on(5, "1."), may, "")
		})
	}
}

func TestRollingExportKeepsItsApprovedShare(t *testing.T) {
	export := month(1, onDays("0[1-6]", `;K;4,\d`, ";K;5,9 hem")...) + strings.TrimPrefix(month(2), header)
	p := setUp(t, month(1, "NA;131", "NA;pending"))
	p.send(export, "exports=cumulative&"+february, "without a number")
	p.send(export+strings.TrimPrefix(month(3), header), march, "")
}

func TestResultsNeedAPatientATestAndATime(t *testing.T) {
	for warning, edits := range map[string][]string{
		`"patient" is empty in 2 rows (lines 3, 5)`: onDays("0[12]", `;5000300\d+`, ";"),
		`"patient" is empty in 1 row`:               onDays("01", `;5000300\d+`, `;""`),
		`"test" is empty in 1 row`:                  onDays("01", ";K;", `;" ";`),
		`"taken" is empty in 1 row`:                 onDays("01", ";2025[^;]*", ";"),
		"before 1901 in 1 row (line 3)":             onDays("01", "2025-01-01", "1900-01-01"),
	} {
		t.Run(warning, func(t *testing.T) {
			setUp(t, month(1)).hold(month(1, edits...), january, warning)
		})
	}
}

func TestPeriodIsCheckedAgainstTheTablesTime(t *testing.T) {
	reported := func(m int, edits ...string) string {
		return month(m, append([]string{"status$", "status;printed", `(2025-\d\d-\d\d).*$`, "$0;$1"}, edits...)...)
	}
	p := setUp(t, reported(1))
	p.send(reported(1), january, "")
	p.hold(reported(2, `2025-02(-\d\d 07)`, "2024-11$1"), february, "outside the period in 56 of 56 rows")
	p.send(reported(3, `2025-03(-\d\d 07)`, "2024-12$1"), march, "")
}

func TestAcceptedNamesHoldNoFile(t *testing.T) {
	for _, edits := range [][]string{
		{";taken;", ";Drawn Date/Time;"},
		{"status$", "status;;", "final$", "final;a;b"},
		{"status$", "status;note;note", "final$", "final;a;b"},
	} {
		setUp(t, month(1, edits...)).send(month(1, edits...), january, "")
	}
}

func TestFlaggedResultsAreNumbers(t *testing.T) {
	p := setUp(t, month(1))
	p.send(month(1), january, "")
	p.send(month(2, onDays("0[1-4]", `;K;4,\d`, ";K;5,9 H")...), february, "")
	p.wantRows("results", `,K,5\.90*,`, 4)
}
