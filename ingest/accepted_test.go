package ingest_test

import (
	"fmt"
	"testing"
)

func TestRenamedHeadingIsANote(t *testing.T) {
	r := newRig(t, 0)
	for _, source := range []string{"A", "B"} { // the first creates the table
		got := r.mustSend("t", "k,mg/dL\n"+source+",1\n", "period=2025-01&source="+source)
		if wantMention(t, got.Notes, `was named "mg_dL"`); len(got.Warnings) > 0 {
			t.Errorf("the warnings are %q", got.Warnings)
		}
	}
}

func TestOtherSheetsWarnIfTheyMayHoldResults(t *testing.T) {
	lab := worksheet{name: "Lab", rows: "k|v|w / a|1|2 / b|3|4"}
	for rows, warns := range map[string]bool{
		"about|text / sender|laboratory": false,
		"k|v|w / c|5|6":                  true,
		"c|5|6":                          true,
		"x|y / 1|2 / 3|4 / 5|6":          true,
	} {
		r := newRig(t, 0)
		r.create("t", []string{"k VARCHAR", "v INT", "w INT"}, nil, nil)
		got := r.mustSend("t", packSheets(lab, worksheet{name: "More", rows: rows}), "source=A&period=2025-01")
		if wantMention(t, fmt.Sprint(remarks(got)), `also data in "More"`); len(got.Warnings) > 0 != warns {
			t.Errorf("%s: warnings %q", rows, got.Warnings)
		}
	}
}

func TestAnswerAboutShortYearsIsRemembered(t *testing.T) {
	const answer = "&date_formats=d:%25d/%25m/%25y"
	for _, declared := range []bool{false, true} {
		r := newRig(t, 0)
		if declared {
			r.create("t", []string{"k VARCHAR", "d DATE"}, nil, nil)
		}
		r.mustSend("t", "k,d\na,03/02/24\n", "source=A&period=a"+answer)
		r.mustSend("t", "k,d\nb,23/03/2024\nb,24/03/2024\n", "source=A&period=b")
		r.mustSend("t", "k,d\nc,25.04.2024\n", "source=A&period=c")
		r.mustSend("t", "k,d\nd,06/05/24\n", "source=A&period=d")
		r.wantRows("t", "a,2024-02-03|b,2024-03-23|b,2024-03-24|c,2024-04-25|d,2024-05-06")

		// Once the source has put the month first, the old answer is in doubt.
		r.mustSend("t", "k,d\ne,06/23/2024\ne,06/24/2024\n", "source=A&period=e&date_formats=d:%25m/%25d/%25Y")
		if got, err := r.send("t", "k,d\nf,07/08/24\n", "source=A&period=f"); err == nil && got.Accepted > 0 {
			t.Errorf("read by the old answer: %q", r.rows("t"))
		}
	}
}
