package ingest_test

import (
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

func labRig(t *testing.T) *rig {
	r := newRig(t, 0)
	must(r.log.Propose(t.Context(), catalog.RaiseLevel(catalog.MaxLevel)))
	r.create("t", []string{"id VARCHAR", "taken DATE", "v INT"}, nil, nil)
	return r
}

// wantSplit loads a file for source A, and compares the outcome: "period:rows" or "period:code" for each part.
func (r *rig) wantSplit(file, query, want string) *ingest.Split {
	r.t.Helper()
	get := must(url.ParseQuery("split=month&source=A&" + query)).Get
	req := must(ingest.ParseRequest(get))
	req.Table, req.Body = "t", strings.NewReader(file)
	split, err := r.loader.LoadSplit(r.t.Context(), req, must(ingest.ParseSplit(req, get)))

	var got []string
	if split == nil {
		got, split = []string{errs.As(err).Code}, &ingest.Split{}
	} else if (err != nil) != (split.Failed > 0) {
		r.t.Errorf("%d parts failed, but the error is %v", split.Failed, err)
	}
	for _, f := range split.Files {
		outcome := "out"
		switch {
		case f.Problem != nil:
			outcome = f.Problem.Code
		case f.Receipt != nil && f.Receipt.NeedsMode && f.Receipt.State != "":
			outcome = "undecided"
		case f.Receipt != nil && f.Receipt.Duplicate:
			outcome = "duplicate"
		case f.Receipt != nil:
			outcome = fmt.Sprint(f.Receipt.Accepted)
		}
		got = append(got, f.Part.Period+":"+outcome)
	}
	if strings.Join(got, " ") != want {
		r.t.Fatalf("with %s:\n got %s (%v)\nwant %s", query, got, err, want)
	}
	if left := must(os.ReadDir(filepath.Join(r.dir, "ingest"))); len(left) > 0 {
		r.t.Errorf("temporary files are left: %v", left)
	}
	return split
}

const (
	takenHeader = "id,taken,v\n"
	quarter     = takenHeader + "a,2025-02-01,1\nb,2025-01-31,2\nc,2025-03-01,3\nd,2025-01-01,4\n"
	quarterRows = "a,2025-02-01,1|b,2025-01-31,2|c,2025-03-01,3|d,2025-01-01,4"
)

func TestSplitCountsNoRowTwice(t *testing.T) {
	r := labRig(t)
	r.wantSplit(quarter, "dry_run=1", "2025-01:2 2025-02:1 2025-03:1")
	r.wantRows("t", "")
	r.wantSplit(quarter, "", "2025-01:2 2025-02:1 2025-03:1")
	r.wantSplit("Printed today\n\n"+quarter+"e,2025-04-01,5", "",
		"2025-01:duplicate 2025-02:duplicate 2025-03:duplicate 2025-04:1")

	changed := strings.NewReplacer(",1\n", ",7\n", ",3\n", ",8\n").Replace(quarter)
	kept := r.wantSplit(changed, "", "2025-01:duplicate 2025-02:undecided 2025-03:undecided")
	if rows := kept.Files[1].Part.ExistingRows; rows == nil || *rows != 1 {
		t.Errorf("February's existing rows: %v", rows)
	}
	r.wantRows("t", quarterRows+"|e,2025-04-01,5")
	r.wantSplit(changed, "replace=Feb 2025", "2025-01:duplicate 2025-02:1 2025-03:undecided")
	r.wantSplit(changed, "mode=replace", "2025-01:duplicate 2025-02:duplicate 2025-03:1")
	r.wantRows("t", "a,2025-02-01,7|b,2025-01-31,2|c,2025-03-01,8|d,2025-01-01,4|e,2025-04-01,5")
}

func TestSplitOfAYearToDateFile(t *testing.T) {
	r := labRig(t)
	january := takenHeader + "a,2025-01-05,1\nb,2025-01-06,2\n"
	february := january + "c,2025-02-05,3\nd,2025-02-06,4\ne,2025-02-07,5\n"
	r.wantSplit(january, "filename=ytd_2025-01.csv", "2025-01:2")
	r.wantSplit(february, "filename=ytd_2025-02.csv", "2025-01:duplicate 2025-02:3")
	r.wantSplit(february+"f,2025-03-01,6\n", "", "2025-01:duplicate 2025-02:duplicate 2025-03:1")
	r.wantSplit(strings.Replace(february, ",1\n", ",9\n", 1), "", "2025-01:undecided 2025-02:duplicate")
	if rows := len(r.rows("t")); rows != 6 {
		t.Errorf("%d rows", rows)
	}
}

func TestSplitAfterTheWholeFileWasLoaded(t *testing.T) {
	r := labRig(t)
	r.mustSend("t", quarter, "source=A&period=2025-01")
	r.wantSplit(quarter, "", "2025-01:period-overlap 2025-02:period-overlap 2025-03:period-overlap")
	r.wantSplit(quarter, "mode=replace&dry_run=1", "2025-01:2 2025-02:1 2025-03:1")
	r.wantSplit(quarter, "replace=2025-01", "2025-01:2 2025-02:1 2025-03:1")
	r.wantRows("t", quarterRows)

	r = labRig(t)
	r.mustSend("t", quarter+"e,2025-03-02,5\n", "source=A&period=2025")
	r.wantSplit(quarter, "mode=replace", "2025-01:period-overlap 2025-02:period-overlap 2025-03:period-overlap")
}

func TestSplitResumesAfterAFailure(t *testing.T) {
	r := labRig(t)
	r.log.before = func(c catalog.Command) {
		if commit, ok := c.(*catalog.CommitDelivery); ok && commit.Delivery.Period == "2025-02" {
			commit.Delivery.Table = 999
		}
	}
	r.wantSplit(quarter, "", "2025-01:2 2025-02:unknown-table 2025-03:1")
	r.log.before = nil
	r.wantSplit(quarter, "", "2025-01:duplicate 2025-02:1 2025-03:duplicate")
	r.wantRows("t", quarterRows)
}

func TestSplitFindsThePeriods(t *testing.T) {
	january, february := takenHeader+"a,2025-01-05,1\n", takenHeader+"b,2025-02-05,2\n"
	undated := "id,v\nx,1\n"
	lateSample := takenHeader + strings.Repeat("a,2025-01-05,1\n", 30) + "z,2024-12-31,1\n"
	type typed struct {
		ID    string `parquet:"id"`
		Taken string `parquet:"taken"`
	}

	for name, c := range map[string]struct{ file, query, want string }{
		"names": {
			packed("b/Feb 2025.csv", undated, "01_2025.csv", "id,v\ny,1\n"), "", "2025-01:1 2025-02:1",
		},
		"dates": {
			packed("export 2026-01/x.csv", february, "export 2026-01/y.csv", january), "", "2025-01:1 2025-02:1",
		},
		"year of the archive": {
			packed("March.csv", undated, "May.csv", "id\nz\n"), "filename=2025.zip", "2025-03:1 2025-05:1",
		},
		"name before dates": {january, "filename=2025-02.csv", "2025-02:1"},
		"day of the export": {january, "filename=2025-02-03.csv", "2025-01:1"},
		"a year's name": {
			quarter + "e,2025-04-01,5\n", "filename=202601.csv", "2025-01:2 2025-02:1 2025-03:1 2025-04:1",
		},
		"a late sample":       {lateSample, "", "2025-01:31"},
		"strictly":            {lateSample, "split_column=taken", "2024-12:1 2025-01:30"},
		"no hint":             {undated, "", ":no-period"},
		"given":               {undated, "periods=file:202507", "2025-07:1"},
		"joined and left out": {quarter, "periods=file%232025-02:2025-01|file%232025-03:", "2025-01:3 :out"},
		"mistyped":            {quarter, "periods=other:2025-01", "unknown-part"},
		"empty dates":         {quarter + "e,,5\n", "", "2025-01:2 2025-02:1 2025-03:1 :no-period"},
		"empty dates placed":  {quarter + "e,,5\n", "periods=file%23undated:2025-03", "2025-01:2 2025-02:1 2025-03:2"},
		"rivals": {
			packed("a.csv", january, "b.csv", january+"c,2025-01-06,1\n", "c.csv", february), "",
			"2025-01:same-slot 2025-01:same-slot 2025-02:1",
		},
		"appended": {
			packed("a.csv", january, "b.csv", january+"c,2025-01-06,1\n"), "mode=append", "2025-01:1 2025-01:2",
		},
		"a bad member": {packed("a.csv", january, "scan.bin", "%PDF-1.4"), "", "2025-01:1 :not-csv"},
		"month column": {"id,v\n202502,1\nJan 2025,2\n", "split_column=id", "2025-01:1 2025-02:1"},
		"JSON Lines": {
			`{"id":"a","taken":"2025-02-01"}` + "\n{broken\n" + `{"id":"b","taken":"2025-01-01"}`, "max_rejects=1",
			"2025-01:1 2025-02:1",
		},
		"Parquet": {parquetFile(t, []typed{{"a", "2025-02-01"}, {"b", "2025-01-01"}}, 1), "", "2025-01:1 2025-02:1"},
		"sheets": {packSheets(
			worksheet{name: "Feb 2025", rows: "id|v / a|1"}, worksheet{name: "Jan 2025", rows: "id|v / b|2 / c|3"},
		), "", "2025-01:2 2025-02:1"},
	} {
		t.Run(name, func(t *testing.T) { labRig(t).wantSplit(c.file, c.query, c.want) })
	}
}

func TestSplitNamesWhatItDoesNotRead(t *testing.T) {
	book := packSheets(worksheet{name: "Lab", rows: "id|v / a|1"}, worksheet{name: "Totals", rows: "test|n / x|1"})
	split := labRig(t).wantSplit(packed("README.md", "hello", "2025-01.xlsx", book), "", "2025-01:1")
	if got := fmt.Sprint(split.NotRead); got != "[README.md 2025-01.xlsx/Totals]" {
		t.Errorf("not read: %s", got)
	}
}

// February's own cells prove neither the order of day and month nor the type of v.
func TestPartsAreReadLikeTheWholeFile(t *testing.T) {
	r := newRig(t, 0)
	file := "Labor M\xfcller\n\nborn;taken;v\n01/01/1950;02/03/2025 23:30;1\n01/02/1960;01/31/2025 23:30;1,25\n" +
		"01/13/1970;01/13/2025 08:00;2\n"
	split := r.wantSplit(file, "tz=America/New_York&period_column=month&encoding=windows-1252", "2025-01:2 2025-02:1")
	r.wantRows("t", "1950-01-01,2025-02-04T04:30:00Z,1.00,2025-02|1960-01-02,2025-02-01T04:30:00Z,1.25,2025-01|"+
		"1970-01-13,2025-01-13T13:00:00Z,2.00,2025-01")
	if cut := split.Files[0].Receipt.Cut; cut.Column != "taken" || cut.Records != 3 {
		t.Errorf("the receipt says %+v", cut)
	}
}

func TestRejectsOfASplitKeepTheirLinesAndMonths(t *testing.T) {
	const rows = 30_000 // several chunks
	var file strings.Builder
	file.WriteString(takenHeader)
	for i := range rows {
		fmt.Fprintf(&file, "p%d,2025-0%d-05,%d\n", i, 1+i%3, i)
	}
	file.WriteString("x,2025-01-09,bad\ny,2025-02-09,1\nz,2025-02-30,1\nlast,2025-03-09,1\n")

	r := labRig(t)
	split := r.wantSplit(file.String(), "", "2025-01:10000 2025-02:10001 2025-03:10001")
	for i, want := range []int64{rows + 2, rows + 4} {
		if got := split.Files[i].Receipt.FirstRejects; len(got) != 1 || got[0].Line != want {
			t.Errorf("month %d rejected %v, want line %d", i+1, got, want)
		}
	}
	seen := map[string]bool{}
	for _, row := range r.rows("t") {
		seen[row[0]] = true
	}
	if len(seen) != rows+2 {
		t.Errorf("%d different rows", len(seen))
	}
}
