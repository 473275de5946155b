package check_test

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/check"
	"github.com/assaydb/assay/ingest/ingesttest"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/raft/catalog"
)

// lines returns n lines. format gets a result's number, a patient's number and a digit that varies.
func lines(first, n int, format string) string {
	var all []string
	for i := range n {
		all = append(all, fmt.Sprintf(format, first+i, i+1, i%10))
	}
	return strings.Join(all, " ")
}

const usual = "%d,%06d,5.%d"

// kinds lists the kinds of a receipt's findings, and checks that exactly the files with findings are held.
func kinds(t *testing.T, r *receipt.Receipt) string {
	t.Helper()
	var all []string
	for _, f := range r.Findings {
		all = append(all, string(f.Kind))
	}
	if isHeld := r.State == receipt.StateHeld; isHeld != (len(all) > 0) {
		t.Errorf("state %q with the findings %q", r.State, r.Findings)
	}
	return strings.Join(slices.Compact(all), " ")
}

func declare(t *testing.T, s *ingesttest.Site, body string) {
	doc := catalog.Document{Kind: check.ChecksKind, Table: s.Table().ID, Body: body}
	ingesttest.Must(s.Log.Propose(t.Context(), &catalog.PutDocument{Document: doc, At: 1}))
}

func TestSecondMonth(t *testing.T) {
	for _, c := range []struct{ name, checks, file, want string }{
		{"an ordinary month", "", lines(1000, 310, usual), ""},
		{"a month with many more rows", "", lines(1000, 480, usual), ""},
		{"another range", "", lines(1000, 300, "%d,%06d,9%d.0"), ""},
		{"only a header", "", "", "empty-month"},
		{"half a month", "", lines(1000, 150, usual), "half-month"},
		{"twice a month", "", lines(1000, 600, usual), "doubled-month"},
		{"each line twice", "", strings.Repeat(lines(1000, 140, usual)+" ", 2), "doubled-month"},
		{"January again", "", lines(0, 299, usual), "doubled-month"},
		{"lost zeros", "", lines(1000, 300, "%d,%d,5.%d"), "damaged-identifiers"},

		{"any size is allowed", `{"rows_change":0}`, lines(1000, 150, usual), ""},
		{"a declared size", `{"rows_change":0.1}`, lines(1000, 350, usual), "declared-check"},
		{"a declared range", `{"ranges":true}`, lines(1000, 300, "%d,%06d,9%d.0"), "declared-check"},
		{"declared NULLs", `{"nulls_change":0.2}`, lines(1000, 300, "%[1]d,%06[2]d,"), "declared-check"},
		{"new numbers are no codes", `{"new_codes":true,"ranges":true}`, lines(1000, 310, usual), ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := ingesttest.New(t)
			if c.checks != "" {
				declare(t, s, c.checks)
			}
			s.Send("2025-01", lines(0, 300, usual))
			if r := s.Send("2025-02", c.file); kinds(t, r) != c.want {
				t.Errorf("got %q, want %q", r.Findings, c.want)
			}
		})
	}
}

// The supplement amends a result, so that the month's main file gets a version that is newer than the supplement.
func TestSupplementDoesNotStandForItsMonth(t *testing.T) {
	s := ingesttest.New(t, "id")
	s.Send("2025-01", lines(0, 120, usual))
	s.Send("2025-01", "0,000001,6.0 500,000002,5.0", "mode=append")
	r := s.Send("2025-02", lines(1000, 120, usual))
	if kinds(t, r) != "" || r.Comparison.Rows < 120 {
		t.Errorf("compared with %d rows: %q", r.Comparison.Rows, r.Findings)
	}
	if r := s.Send("2025-03", lines(2000, 30, usual)); kinds(t, r) != "half-month" {
		t.Errorf("a quarter of a month: %q", r.Findings)
	}
}

func TestChecksOfEarlierReleases(t *testing.T) {
	const defaults = `"rows_change":0.5,"nulls_change":0.2,"new_codes":true,"ranges":true`
	for stored, want := range map[string]string{
		defaults + `,"on_breach":"hold"`:                      defaults,
		defaults + `,"on_breach":"hold","hold_warnings":true`: "",
		defaults + `,"on_breach":"warn"`:                      "",

		`"rows_change":0,"nulls_change":0.1,"ranges":true,"on_breach":"warn"`: `"rows_change":0,"nulls_change":0.1`,
	} {
		s := ingesttest.New(t)
		declare(t, s, "{"+stored+"}")
		got, own, err := check.Of(s.Log.Snapshot(), s.Table().ID)
		if err != nil || got.Body() != "{"+want+"}" || own != (want != "") {
			t.Errorf("%s: got %s, own %v, %v", stored, got.Body(), own, err)
		}
	}
}

// visits returns a month of a table that a load creates, after replacing pairs of texts.
func visits(month int, edits ...string) string {
	file := "code;seen;ward;value;status\n"
	for i := range 6 {
		file += fmt.Sprintf("C%d%d;2025-%02d-%02d;west;%d,5;final\n", month, i, month, 1+2*i, i+month)
	}
	return strings.NewReplacer(edits...).Replace(file)
}

func loadVisits(t *testing.T, s *ingesttest.Site, file, query string) (*receipt.Receipt, error) {
	req := ingesttest.Must(ingest.ParseRequest(ingesttest.Must(url.ParseQuery("source=north&" + query)).Get))
	req.Table, req.Body = "visits", strings.NewReader(file)
	return s.Load(t.Context(), req)
}

func TestTableWithoutRoles(t *testing.T) {
	january := strings.SplitAfter(visits(1), "\n")
	slices.Reverse(january[1:])

	for _, c := range []struct{ name, file, want, asks string }{
		{"a sound month", visits(2), "", ""},
		{"a new word and a wider range", visits(2, "west", "east", "7,5", "900,5"), "", ""},
		{"a title", "Visits of February\n\n" + visits(2), "", ""},
		{"only a header", january[0], "empty-month", ""},
		{"January's rows", strings.Join(january, ""), "doubled-month misplaced-month", ""},
		{"a point among commas", visits(2, "7,5", "7.385"), "misread-number", "thousands=."},
		{"a subtotal", visits(2, "C23", "Subtotal;;;10,5;\nC23"), "subtotal", "force=1"},
		{"a cancelled result", visits(2, "4,5;final", "4,5;cancelled"), "cancelled-results", "force=1"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := ingesttest.New(t)
			ingesttest.Must(loadVisits(t, s, visits(1), "period=2025-01"))
			if r := ingesttest.Must(loadVisits(t, s, c.file, "period=2025-02")); kinds(t, r) != c.want {
				t.Errorf("got %q, want %q", r.Findings, c.want)
			}

			// No steward can approve a file that would create the table, so its sender is asked.
			if c.want == "empty-month" { // a header alone creates no table
				return
			}
			s = ingesttest.New(t)
			_, err := loadVisits(t, s, c.file, "period=2025-02")
			if asked := ingesttest.Code(err) == "ambiguous-file"; asked != (c.asks != "") {
				t.Fatalf("as a first load: %v", err)
			} else if asked && !strings.Contains(err.Error(), c.asks+" -> ") {
				t.Errorf("the question lacks %s: %v", c.asks, err)
			}
			if r := ingesttest.Must(loadVisits(t, s, c.file, "period=2025-02&"+c.asks)); r.State != "" {
				t.Errorf("after the answer, the file is %s", r.State)
			}
		})
	}
}

func TestApprovedStatusIsAHabitWithoutAMeasure(t *testing.T) {
	s := ingesttest.New(t)
	ingesttest.Must(loadVisits(t, s, visits(1), "period=2025-01"))
	held := ingesttest.Must(loadVisits(t, s, visits(2, "4,5;final", "4,5;cancelled"), "period=2025-02"))
	ingesttest.Must(s.Approve(t.Context(), held.DeliveryID, "steward", txn.Choices{}))
	if r := ingesttest.Must(loadVisits(t, s, visits(3, "4,5;final", "4,5;cancelled"), "period=2025-03")); r.State != "" {
		t.Errorf("held again: %s", r.HeldFor)
	}
}

func TestFirstCountsProveTheirThousands(t *testing.T) {
	r := ingesttest.Must(loadVisits(t, ingesttest.New(t), "cases;rate\n1.234;0,95\n987;0,90\n12.345;1,01\n", ""))
	if cases := r.Columns[0]; cases.Max != "12345" || r.State != "" {
		t.Errorf("state %q, %+v", r.State, cases)
	}
}

func TestFirstDatesAreNeverText(t *testing.T) {
	for name, file := range map[string]string{
		"one day":      "code;seen\nC1;01/02/2025\nC2;01/02/2025\n",
		"several days": "code;seen\nC1;01/02/2025\nC2;03/02/2025\n",
	} {
		s := ingesttest.New(t)
		if _, err := loadVisits(t, s, file, ""); ingesttest.Code(err) != "ambiguous-file" {
			t.Errorf("%s, without a period: %v", name, err)
		}
		r := ingesttest.Must(loadVisits(t, s, file, "period=2025-02"))
		if seen := r.Columns[1]; seen.Type.String() != "DATE" || r.Outside.Rows != 0 {
			t.Errorf("%s: the column is %s, with %+v outside the period", name, seen.Type, r.Outside)
		}
	}
}

func TestPatientsInAnotherColumnOfATableWithoutAMeasure(t *testing.T) {
	file := func(header string) string {
		for i := range 12 {
			header += fmt.Sprintf("\n00%d7,%s,%s,4.%d", 40+i/2, []string{"K", "CL"}[i%2], "mmol/L", i)
		}
		return header + "\n"
	}
	for header, want := range map[string]string{
		"patient,test,unit,value": "",
		"test,patient,unit,value": "exchanged-identifiers",
		"unit,test,patient,value": "exchanged-identifiers",
	} {
		s := ingesttest.New(t)
		table := *s.Table()
		table.Inferred = true // the file adds its columns
		ingesttest.Must(s.Log.Propose(t.Context(), &catalog.PutTable{Table: table, Expect: table.Version, At: 1}))
		r := ingesttest.Must(s.Load(t.Context(), &ingest.Request{
			Table: "labs", Source: "north", Period: "2025-01", Body: strings.NewReader(file(header)),
		}))
		if kinds(t, r) != want {
			t.Errorf("%s: %q", header, r.Findings)
		}
	}
}
