package ingest_test

import (
	"fmt"
	"testing"
)

func TestRenamedHeadingWarnsWhileItsColumnIsNew(t *testing.T) {
	r := newRig(t, 0)
	wantMention(t, r.mustSend("t", "k,mg/dL\na,1\n", "source=A&period=1").Warnings, `was named "mg_dL"`)
	got := r.mustSend("t", "k,mg/dL\nb,1\n", "source=B&period=1")
	if wantMention(t, got.Notes, `was named "mg_dL"`); len(got.Warnings) > 0 {
		t.Errorf("the table has the column: %q", got.Warnings)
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
		got := r.mustSend("t", packSheets(lab, worksheet{name: "More", rows: rows}), "source=A&period=1")
		if wantMention(t, fmt.Sprint(remarks(got)), `also data in "More"`); len(got.Warnings) > 0 != warns {
			t.Errorf("%s: warnings %q", rows, got.Warnings)
		}
	}
}
