package blueprint_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/ingesttest"
	"github.com/assaydb/assay/raft/erasure"
)

func TestFirstFileIsChecked(t *testing.T) {
	for warning, edits := range map[string][]string{
		`upper limit in column "ref_high" in 56 rows`: {"ref_low;ref_high", "ref_high;ref_low"},
		`"ref_high" in 1 row (line 4)`:                {"^(001021.*)135;145", "${1}145;135"},
		"future in 2 rows (lines 6, 7)":               {"2025-01-03", "2205-01-03"},
		`"patient" has a placeholder`:                 {"500030000004", "NULL"},
		"identifiers with an exponent":                {`5000300\d+`, "5,00030E+11"},
		"end in .0":                                   {`5000300\d+`, "$0.0"},
		"1 row (line 2) does not count":               {"^001012", "001011"},
		`status "Storno"`:                             {"^(001021.*)final", "${1}Storno"},
		"nothing confirms the thousands mark":         {"4,[1-3];", "7.385;"},
		"no day after 2025-01-19":                     {"-01-2", "-01-1"},
		"":                                            {"^001021.*\n", "$0$0"},
	} {
		t.Run(warning, func(t *testing.T) { setUp(t, month(1)).hold(month(1, edits...), january, warning) })
	}
}

func TestLaterFileIsChecked(t *testing.T) {
	for warning, file := range map[string]string{
		`"result_id" have lost leading zeros`:                   month(2, "^00", ""),
		`"POT"; they seem to be other codes`:                    month(2, ";K;", ";POT;"),
		`"k"; they seem to be other codes`:                      month(2, "^(002012.*);K;", "$1;k;"),
		"":                                                      month(2, "^(002012.*);K;", "$1;MG;"),
		"have gained leading zeros":                             month(2, ";5000300", ";05000300"),
		"changed their shape from 9 to A-9":                     month(2, ";5000300", ";P-5000300"),
		"had 12 digits and now have 8":                          month(2, ";5000300", ";300"),
		"no day after 2025-02-16":                               month(2, `^.*-02-(1[7-9]|2\d).*\n`, ""),
		"no day from 2025-02-10 to 2025-02-19":                  month(2, `^.*-02-1.*\n`, ""),
		"2 results of the source's other files under a new key": month(2) + month(1, "^00128", "00928", "^(res|001).*\n", ""),
	} {
		t.Run(warning, func(t *testing.T) {
			p := setUp(t, month(1))
			p.send(month(1), january, "")
			p.hold(file, february, warning)
		})
	}
}

// The amendments lie on other days than the renumbered results, and on the same one.
func TestAmendmentsDoNotHideRenumberedResults(t *testing.T) {
	amended := month(1, "^(res|001(0[2-9]|1|2[0-7])).*\n", "", ";K;4,", ";K;3,")
	renumbered := month(1, "^001281", "009281", "^(res|001).*\n", "")
	for warning, file := range map[string]string{
		"": month(2) + amended,
		"1 result of the source's other files under a new key": month(2) + renumbered +
			regexp.MustCompile("(?m)^001281.*\n").ReplaceAllString(amended, ""),
	} {
		p := setUp(t, month(1))
		p.send(month(1), january, "")
		if r := p.send(file, february, warning); r.Results.Amended != 2 {
			t.Errorf("%+v", r.Results)
		}
	}
}

func TestArrivingNumbersMeetTheOptOutsOfTheirSource(t *testing.T) {
	p := setUp(t, month(1))
	p.optOut("A,0500030000001\na,0500030000002\n,0500030000003\nB,0500030000004\n")
	p.send(month(1), january, "")
	for entry, want := range map[string]int{"A,500030000001": 1, "a,500030000002": 1, ",500030000003": 1, ",5": 3} {
		p.wantRows("opt_outs", entry, want)
	}
}

func TestStatusWithdraws(t *testing.T) {
	p := setUp(t, month(1))
	p.send(month(1), january, "")
	p.send(month(2)+month(1, "^(00128.*)final", "${1}Entered-in-error", "^.*(final|status)\n", ""), february, "")
	p.wantRows("results", "2025-01", 54)

	p = setUp(t, month(1, ";(status|final)", ""))
	kept := p.asks(month(1, "^(00128.*)final", "${1}cancelled"), january, "left out: status")
	if r := p.answer(kept, ingest.Answer{}); !strings.Contains(r.HeldFor, "seems to cancel 2 rows") {
		t.Errorf("the file is held for %q", r.HeldFor)
	}
}

func TestApprovedFindingsAreNotHeldAgain(t *testing.T) {
	for warning, edits := range map[string][]string{
		"thousands mark": {"NA;131", "NA;1.310"},
		"upper limit":    {"3,5;5,1", "3,5;0"},
		"the unit":       {"mmol/L;135", "mEq/L;135"},
	} {
		p := setUp(t, month(1))
		p.send(month(1), january, "")
		p.hold(month(2, edits...), february, warning)
		p.send(month(3), march, "")
		p.send(month(4, edits...), "period=2025-04", "")
	}
}

func TestRollingExports(t *testing.T) {
	const cumulative = "exports=cumulative&"
	export := func(months int, edits ...string) string {
		file := header
		for m := range months {
			file += strings.TrimPrefix(month(m+1, edits...), header)
		}
		return file
	}
	t.Run("an approved fault is repeated", func(t *testing.T) {
		p := setUp(t, month(1))
		p.send(export(2, "^001012", "001011"), cumulative+february, "same key")
		p.send(export(3, "^001012", "001011"), march, "")
	})
	t.Run("the last month ends early", func(t *testing.T) {
		short := export(2, `^.*-02-(1[7-9]|2\d).*\n`, "")
		for period, warning := range map[string]string{february: "no day after 2025-02-16", "period=2025-02-16": ""} {
			p := setUp(t, month(1))
			p.send(export(1), cumulative+january, "")
			p.send(short, period, warning)
		}
	})
	t.Run("the hint counts the rejects of all months", func(t *testing.T) {
		r := setUp(t, month(1)).send(export(3, `^00\d0[1-4]1`, ""), cumulative+march, "correct its 4 rejects")
		if r.Rejected != 12 {
			t.Errorf("%d lines were rejected", r.Rejected)
		}
	})
	t.Run("a month has only erased patients", func(t *testing.T) {
		p := setUp(t, month(1))
		p.send(export(1), cumulative+january, "")
		snap, erased := p.Log.Snapshot(), []erasure.Subject{{Source: "A", Identifier: "500030000777"}}
		req := ingesttest.Must(erasure.NewRequest(snap, p.Writer().Policy(snap), erased))
		ingesttest.Must(p.Log.Propose(t.Context(), req.Submit(snap, &erasure.Job{})))
		p.send(export(2, `\d+;2025-02`, "500030000777;2025-02"), february, "")
	})
}
