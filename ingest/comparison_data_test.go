package ingest_test

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/testtier"
	"github.com/zeebo/xxh3"
)

// survey has the values of each analyte, by hospital and period.
type survey map[string]map[string]map[string][]float64

// readSurvey deals the participants of NHANES out to hospitals. A cycle of two years is a period.
func readSurvey(t *testing.T, hospitals int) survey {
	f, err := os.Open(testtier.PublicFile(t, "nhanes_lab_results_long.csv.gz"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()

	s, lines := survey{}, bufio.NewScanner(must(gzip.NewReader(f)))
	for lines.Scan() {
		cells := strings.Split(lines.Text(), ",") // cycle, source_file, seqn, analyte, value
		value, err := strconv.ParseFloat(cells[4], 64)
		if err != nil {
			continue
		}
		hospital := strconv.Itoa(int(xxh3.HashString(cells[2]) % uint64(hospitals)))
		period := "20" + cells[0][:2]
		if cells[0][0] == '9' {
			period = "19" + cells[0][:2]
		}

		if s[hospital] == nil {
			s[hospital] = map[string]map[string][]float64{}
		}
		if s[hospital][period] == nil {
			s[hospital][period] = map[string][]float64{}
		}
		s[hospital][period][cells[3]] = append(s[hospital][period][cells[3]], value)
	}
	return s
}

// rate counts the tests that were flagged.
type rate struct{ flagged, of int }

func (r rate) String() string {
	return fmt.Sprintf("%d of %d (%.2f %%)", r.flagged, r.of, 100*float64(r.flagged)/float64(r.of))
}

// replay loads each hospital's periods in order. Before each, it rehearses a copy in which one in five of the tests
// that the hospital has sent before gets another label, and two in five are multiplied or divided by ten.
func (s survey) replay(t *testing.T, hospitals []string) map[string]rate {
	r := newRig(t, 0)
	r.create("labs", []string{"test VARCHAR", "value DOUBLE", "unit VARCHAR"}, nil, nil)
	r.declare("labs", measure.Columns{Test: "test", Value: "value", Unit: "unit"})
	rates, random, alarms := map[string]rate{}, rand.New(rand.NewPCG(1, 2)), map[string]int{}

	send := func(hospital, period string, rehearse bool, changes map[string]string) {
		csv := []byte(resultHeader)
		for test, values := range s[hospital][period] {
			factor := map[string]float64{"up": 10, "down": 0.1, "label": 1, "none": 1, "": 1}[changes[test]]
			unit := map[bool]string{false: ",unit\n", true: ",other\n"}[changes[test] == "label"]
			for _, v := range values {
				csv = append(strconv.AppendFloat(append(append(csv, test...), ','), v*factor, 'g', 7, 64), unit...)
			}
		}
		got := r.mustLoad("labs", "", slot(hospital, period), func(q *ingest.Request) {
			q.Body, q.Rehearse = bytes.NewReader(csv), rehearse
		})
		r.approved(got)

		flagged := map[string]bool{}
		for i := 0; got.Comparison != nil && i < len(got.Comparison.Differences); i++ {
			flagged[got.Comparison.Differences[i].Test] = true
		}
		for test, change := range changes {
			n := rates[change]
			if n.of++; flagged[test] {
				n.flagged++
				if change == "none" {
					alarms[test]++
				}
			}
			rates[change] = n
		}
	}

	for _, hospital := range hospitals {
		known := map[string]bool{}
		for _, period := range slices.Sorted(maps.Keys(s[hospital])) {
			planted, untouched := map[string]string{}, map[string]string{}
			for _, test := range slices.Sorted(maps.Keys(s[hospital][period])) {
				if change := random.IntN(5); known[test] && change < 3 {
					planted[test] = []string{"label", "up", "down"}[change]
				}
				if known[test] {
					untouched[test] = "none"
				}
				known[test] = true
			}
			send(hospital, period, true, planted)
			send(hospital, period, false, untouched)
		}
	}
	t.Logf("flagged though untouched: %v", alarms)
	return rates
}

// TestChecksPerTestOnRealResults measures the rates that docs/quality.md gives.
func TestChecksPerTestOnRealResults(t *testing.T) {
	testtier.Integration(t, "reads a public file outside the repository")
	for _, hospitals := range []int{20, 200} {
		rates := readSurvey(t, hospitals).replay(t, strings.Fields("0 1 2 3 4 5 6 7 8 9")[:min(hospitals/5, 10)])
		t.Logf("%d hospitals: %v", hospitals, rates)

		labels, untouched := rates["label"], rates["none"]
		shifts := rate{rates["up"].flagged + rates["down"].flagged, rates["up"].of + rates["down"].of}
		if labels.flagged != labels.of || 10*shifts.flagged < 9*shifts.of || 100*untouched.flagged > untouched.of {
			t.Errorf("%d hospitals: labels %v, shifts %v, untouched %v", hospitals, labels, shifts, untouched)
		}
	}
}
