package convert_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/convert"
)

func TestOneFormOfAResultOutweighsTheOther(t *testing.T) {
	for pair, want := range map[string]bool{
		"<0.5|0.5": true, "4,10|4.1": true, "negative|9999999": true, "<3|0": true, "100|___": true, "4.1|4.0999999": true,
		"0.5|<0.5": false, "___|100": false, "4.1|0": false, "high|7": false, "<0.5|0.25": false, "<|0": false,
		"2025-01-02|0": false, "<0.5|>0.5": false,
	} {
		cell, other, _ := strings.Cut(pair, "|")
		if convert.Outweighs([]byte(cell), []byte(other)) != want {
			t.Errorf("%s outweighs %s: want %t", cell, other, want)
		}
	}
}

func TestRangesAreSplit(t *testing.T) {
	want := map[string]string{
		"3.5-5.1": "3.5|5.1", "(70 – 100)": "70|100", "-2 - 2": "-2|2", "-3--1": "-3|-1", "3,5 bis 5,1": "3,5|5,1",
		"<5": "|5", "<= 0.04": "|0.04", "≥60": "60|", "1..2": "1|2", "negative": "", "5": "", "2025-01-02": "", "": "",
	}
	r := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		low, high := fmt.Sprintf("%.*f", r.IntN(3), 100*r.NormFloat64()), fmt.Sprintf("%.*f", r.IntN(3), 100*r.NormFloat64())
		want[low+[]string{"-", " - ", " to "}[r.IntN(3)]+high] = low + "|" + high
	}
	for cell, limits := range want {
		var got string
		if low, high, ok := convert.SplitRange([]byte(cell)); ok {
			got = fmt.Sprintf("%s|%s", low, high)
		}
		if got != limits {
			t.Errorf("%q: got %q, want %q", cell, got, limits)
		}
	}
}

func FuzzSplitRange(f *testing.F) {
	f.Add("3.5-5.1")
	f.Add("[<5]")
	f.Fuzz(func(t *testing.T, cell string) {
		low, high, ok := convert.SplitRange([]byte(cell))
		if ok != (len(low)+len(high) > 0) || !strings.Contains(cell, string(low)) || !strings.Contains(cell, string(high)) {
			t.Errorf("%q gives %q, %q and %t", cell, low, high, ok)
		}
	})
}
