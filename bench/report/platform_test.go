package report_test

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/bench/report"
)

func TestPlatformComparesLikeWithLike(t *testing.T) {
	r := report.Result{
		Platform: &report.Platform{},
		Engines:  []report.Engine{{Name: "assay", Bytes: 100, DirBytes: 250}},
		Activities: []report.Activity{
			{Name: "file", When: "early", CPUSeconds: 1},
			{Name: "file", When: "early", CPUSeconds: 2},
			{Name: "file", When: "early", CPUSeconds: 9},
			{Name: "page", When: "first", Test: "A", CPUSeconds: 7},
			{Name: "page", When: "first", Test: "B", CPUSeconds: 2},
			{Name: "picker", When: "first", CPUSeconds: 1},
			{Name: "page", When: "restarted", Test: "B", Baseline: "first", CPUSeconds: 5},
			{Name: "picker", When: "restarted", Baseline: "first", CPUSeconds: 1, Failure: "timeout"},
			{Name: "file", When: "late", Baseline: "early", CPUSeconds: 3},
		},
	}
	var out strings.Builder
	if err := r.Table(&out); err != nil {
		t.Fatal(err)
	}

	text := strings.Join(strings.Fields(out.String()), " ")
	for _, want := range []string{
		"file early 3 2.000 4.000 9.000 - - file late 1 3.000", "picker restarted 1 failed",
		"file, late ÷ early: 1.50 page, restarted ÷ first: 2.50 rows:", "(2.5 times as much)",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is not in\n%s", want, &out)
		}
	}
}

func TestPlatformHasRatiosDuringAndAfterTheLoads(t *testing.T) {
	timed := func(own, rival float64) []report.Query {
		q := report.Query{Name: "A01", State: report.StateOK}
		q.Add("assay", own, own)
		q.Add("duckdb", rival, rival)
		return []report.Query{q}
	}
	r := report.Result{
		Engines: []report.Engine{{Name: "assay", Bytes: 1}, {Name: "duckdb"}},
		Queries: timed(1, 2),
		Platform: &report.Platform{
			DuringLoads: append(timed(20, 5), report.Query{Name: "A02", State: report.StateDiffers, Detail: "row 1"}),
			LastMonth:   report.MonthCost{Files: 10, Rows: 30_000, CPUSeconds: 0.5, InsertCPUSeconds: 0.4, Parts: 2},
		},
	}
	r.ComputeScore()
	var out strings.Builder
	if err := r.Table(&out); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"\n1 query: geometric mean 1.00", "during the loads, 1 query: geometric mean 0.25",
		"during the loads, A02 differs: row 1", "after the loads, without the floor and the cap: geometric mean 2.00",
		"3000 rows on average: 50.0 CPU ms", "(10 files into 2 parts) 40.0; ratio 0.80",
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is not in\n%s", want, &out)
		}
	}
}
