package demo

import (
	"bytes"
	"encoding/csv"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

func TestFilesAddUpAndEndWithTheLatestDueMonth(t *testing.T) {
	for _, tc := range []struct {
		rows              int
		now, last         string
		hospitals, months int
	}{
		{MinRows, "2026-03-10", "2026-01", minHospitals, minMonths},
		{2001, "2026-03-11", "2026-02", minHospitals, minMonths},
		{500_000, "2027-01-31", "2026-12", maxHospitals, maxMonths},
	} {
		now, _ := time.Parse(time.DateOnly, tc.now)
		p := New(tc.rows, now.Add(time.Hour))
		rows := 0
		for _, f := range p.Files {
			rows += f.Rows
		}

		last := period(p.Months[len(p.Months)-1])
		if rows != tc.rows || last != tc.last || len(p.Hospitals) != tc.hospitals || len(p.Months) != tc.months {
			t.Errorf("%+v: %d rows of %d hospitals in %d months up to %s",
				tc, rows, len(p.Hospitals), len(p.Months), last)
		}
	}
}

func TestResultsArePlausible(t *testing.T) {
	// The first and the 99th percentile must lie within what a hospital laboratory sees every day.
	everyday := map[string]interval{
		"GLU mg/dL": {60, 350}, "GLU mmol/L": {3.3, 19.5}, "SOD mmol/L": {125, 150}, "POT mmol/L": {3, 6.2},
		"CREA mg/dL": {0.4, 5}, "CREA umol/L": {35, 440}, "BUN mg/dL": {4, 80}, "HGB g/dL": {7, 18.5},
		"WBC 10^9/L": {2.5, 25}, "PLT 10^9/L": {80, 550}, "ALT U/L": {5, 300}, "BILI mg/dL": {0.1, 8},
		"ALB g/dL": {2.4, 5.4}, "CHOL mg/dL": {95, 340}, "TRIG mg/dL": {30, 450}, "HBA1C %": {4.2, 12},
		"TSH mIU/L": {0.2, 30}, "CRP mg/L": {0.6, 400}, "TNT ng/L": {5, 2000},
	}

	values, flags, rows := map[string][]float64{}, map[string]float64{}, 0.0
	sexes := map[string]float64{}
	for _, f := range New(100_000, time.Date(2026, 6, 20, 0, 0, 0, 0, time.UTC)).Files {
		if f.damaged {
			continue
		}
		records, err := csv.NewReader(bytes.NewReader(f.CSV())).ReadAll()
		if err != nil || len(records) != f.Rows+1 {
			t.Fatalf("%d records for %d rows: %v", len(records), f.Rows, err)
		}

		for _, r := range records[1:] {
			value, _ := strconv.ParseFloat(strings.TrimPrefix(r[colValue], "<"), 64)
			low, _ := strconv.ParseFloat(r[colLow], 64)
			high, _ := strconv.ParseFloat(r[colHigh], 64)
			if normal := low <= value && value <= high; normal != (r[colFlag] == "N") {
				t.Fatalf("the flag contradicts the reference interval: %v", r)
			}
			if !strings.HasPrefix(r[colCollected], f.Period()) {
				t.Fatalf("a result of %s: %v", f.Period(), r)
			}

			key := r[colTest] + " " + r[colUnit]
			values[key] = append(values[key], value)
			flags[r[colFlag]]++
			sexes[r[colSex]]++
			rows++
		}
	}

	for key, want := range everyday {
		v := slices.Sorted(slices.Values(values[key]))
		if len(v) == 0 {
			t.Errorf("no result of %s", key)
		} else if low, high := v[len(v)/100], v[len(v)*99/100]; low < want.low || high > want.high {
			t.Errorf("%s: 98%% of results are from %v to %v, want within %v", key, low, high, want)
		}
	}
	if critical := (flags["LL"] + flags["HH"]) / rows; critical == 0 || critical > 0.01 {
		t.Errorf("%.2f%% of results are critical", 100*critical)
	}
	if men := sexes["M"] / rows; men < 0.4 || men > 0.6 {
		t.Errorf("%.0f%% of results are of men", 100*men)
	}
	if normal := flags["N"] / rows; normal < 0.7 || normal > 0.9 {
		t.Errorf("%.0f%% of results are normal", 100*normal)
	}
}

func TestNoTestVanishesOrDoublesByChance(t *testing.T) {
	const tests = 17
	for i := range minHospitals {
		h, before := newHospital(i, 2026), map[string]float64{}
		for m := range 120 {
			month, values := time.Date(2026, time.Month(m), 1, 0, 0, 0, 0, time.UTC), map[string][]float64{}
			for _, r := range results(h, month, rowsPerFile/2) {
				value, _ := strconv.ParseFloat(strings.TrimPrefix(r[colValue], "<"), 64)
				values[r[colTest]] = append(values[r[colTest]], value)
			}
			if len(values) != tests {
				t.Fatalf("%s has %d tests in %s", h.Code, len(values), period(month))
			}
			for test, all := range values {
				was, is := before[test], median(all)
				if before[test] = is; was > 0 && len(all) >= 5 && max(was/is, is/was) >= 2 {
					t.Errorf("%s, %s: the median of %s goes from %v to %v", h.Code, period(month), test, was, is)
				}
			}
		}
	}
}
