package peer

import (
	"net/http"
	"os"
	"testing"

	"github.com/assaydb/assay/storage/errs"
	"github.com/google/go-cmp/cmp"
)

// TestProblemGolden pins the error encoding for mixed-version clusters.
func TestProblemGolden(t *testing.T) {
	e := &errs.Error{
		Kind: errs.Meaning, Code: "unknown-column", Detail: "there is no column \"valeu\"", Hint: "look at the table",
		SQL:         &errs.SQLPos{Line: 1, Column: 8, Offset: 7, Length: 5, Excerpt: "valeu"},
		Suggestions: []string{"value"}, MySQL: 1054, Estimate: &errs.Estimate{Bytes: 1, Segments: 2, SegmentsTotal: 3},
	}
	golden, err := os.ReadFile("testdata/problem.json")
	if err != nil {
		t.Fatal(err)
	}

	p, status := newProblem(e)
	if got := string(p.encode()) + "\n"; got != string(golden) || status != http.StatusUnprocessableEntity {
		t.Errorf("status %d, problem\n%s\nwant\n%s", status, got, golden)
	}
	if diff := cmp.Diff(error(e), decodeProblem("n2", golden)); diff != "" {
		t.Errorf("read back (-want +got):\n%s", diff)
	}
}

// TestKindsRoundTrip fails if an error kind is missing from wireKinds.
func TestKindsRoundTrip(t *testing.T) {
	for kind := errs.Internal; kind <= errs.Timeout; kind++ {
		p, status := newProblem(errs.New(kind, "code", "text"))
		if got := decodeProblem("n2", p.encode()); errs.As(got) == nil || errs.KindOf(got) != kind || status < 400 {
			t.Errorf("kind %d: status %d, %v", kind, status, got)
		}
	}
}

func FuzzDecodeProblem(f *testing.F) {
	f.Add(`{"kind":"busy","code":"busy","detail":"later"}`)
	f.Add(`{"kind":"new"}`)
	f.Add("no JSON")
	f.Fuzz(func(t *testing.T, text string) {
		if decodeProblem("n2", []byte(text)) == nil || decodeOutcome("n2", text) == nil {
			t.Error("an error has become none")
		}
	})
}
