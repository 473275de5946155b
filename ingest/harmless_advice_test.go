package ingest_test

import (
	"strings"
	"testing"
)

func TestHintSparesOtherColumns(t *testing.T) {
	r := newRig(t, 0)
	r.create("t", []string{"k VARCHAR", "v DOUBLE", "w DOUBLE"}, nil, nil)
	for file, want := range map[string]string{
		"k,v,w\nNA,135,1\nK,NA,1\n": "ADD COLUMN `v__text`",
		"k;v;w\na;1,234;7.385\n":    "decimals=v:,",
	} {
		_, err := r.send("t", file, "source=A")
		hint := wantRefusal(t, err, "too-many-rejects").Hint
		if !strings.Contains(hint, want) || strings.Contains(hint, "null=") {
			t.Errorf("%q gets the hint %s", file, hint)
		}
	}
}

func TestThousandsNeedConfirmation(t *testing.T) {
	const doubt = "nothing confirms the thousands mark"
	file := func(last string) string { return columnFile("4,5|3,9|1,2|5,1|0,9|2,4|" + last) }
	r := newRig(t, 0)
	_, err := r.send("t", file("1.100"), "source=A&period=2025-01")
	wantMention(t, wantRefusal(t, err, "ambiguous-file"), "thousands=. ->", "thousands=none ->")
	r.mustSend("t", file("1.100"), "source=A&period=2025-01&thousands=.")

	if got := r.mustSend("t", file("1.200"), "source=A&period=2025-02"); got.State != "" {
		t.Errorf("the source has confirmed its mark, but the file is held: %s", got.HeldFor)
	}
	if got := r.mustSend("t", file("1.400|1.234,5"), "source=B"); got.State != "" {
		t.Errorf("a cell proves the mark, but the file is held: %s", got.HeldFor)
	}
	wantMention(t, r.mustSend("t", file("1.300"), "source=D").HeldFor, doubt)
	if got := r.mustSend("t", file("1.500"), "source=C&thousands=none"); got.Rejected != 1 {
		t.Errorf("%d lines were rejected", got.Rejected)
	}
}

func TestComputedValuesGainDigits(t *testing.T) {
	r := newRig(t, 0)
	r.mustSend("t", "k,v\na,0.113402062\n", "source=A")
	r.mustSend("t", "k,v\nb,0.113402061855671\n", "source=B")
	r.wantRows("t", "a,0.113402062000000|b,0.113402061855671")
}

func TestListsAreNoFractions(t *testing.T) {
	r := newRig(t, 0)
	r.mustSend("t", columnFile("6|11|6,11|6,11,42"), "")
	r.wantRows("t", "P0,6|P1,11|P2,6,11|P3,6,11,42")
}

func TestOtherFormatsAreNoColumn(t *testing.T) {
	for file, want := range map[string]string{
		"01380008220\r\n0118410HB\r\n0128420141\r\n0128421g/l\r\n":                         "LDT",
		"id taken             value\n" + numberedLines(1, 5, "R# 2025-01-0# 08:00    4.#"): "fixed widths",
	} {
		wantMention(t, newRig(t, 0).mustSend("t", file, "").Warnings, want)
	}
}
