package blueprint_test

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/ingesttest"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/storage/errs"
)

// unnumbered is month without its first column.
func unnumbered(m int, edits ...string) string {
	return month(m, append([]string{"^[^;\n]*;", ""}, edits...)...)
}

const generatedKey = "[0-9a-f]{8}-[0-9a-f]{20},"

func (p *platform) wantRefusal(file, query, hint string) *errs.Error {
	p.t.Helper()
	_, err := p.try(file, query)
	e := errs.As(err)
	if e == nil || !strings.Contains(e.Hint, hint) {
		p.t.Fatalf("%s: want a hint with %q, got %v", query, hint, err)
	}
	return e
}

func TestSourceWithoutResultNumbers(t *testing.T) {
	p := setUp(t, month(1))
	p.send(month(1), january+"&source=B", "")

	p.send(unnumbered(1), january, "cannot amend")
	p.wantRows("results", generatedKey, 56)

	// The option is remembered. Lines with one patient, time and test all count, whether or not their values differ.
	twice := unnumbered(2, "^(.*02-03.*;K;)4,3(.*\n)", "$0$0${1}4,4$2")
	r := p.send(twice, february, "")
	if !strings.Contains(strings.Join(r.Notes, "\n"), "cannot amend") {
		t.Errorf("the notes are %q", r.Notes)
	}
	p.wantRows("results", "02-03.*,K,", 3)
	for _, query := range []string{"", "&mode=append", "&delimiter=%3B&null=none"} {
		if !p.send(twice, february+query, "").Duplicate {
			t.Errorf("%q: the same file is no duplicate", query)
		}
	}
	p.wantRefusal(unnumbered(3), march+"&missing_key=refuse", "missing_key=generate")

	// A corrected file takes the place of its month, although its lines have moved. Reverting it brings the month back.
	corrected := p.send(unnumbered(2, "^.*02-01.*;NA;.*\n", ""), february, "")
	p.wantRows("results", "2025-02-", 55)
	ingesttest.Must(p.Revert(t.Context(), corrected.DeliveryID, txn.Choices{}))
	p.wantRows("results", "2025-02-", 58)

	// The other hospital keeps its key.
	p.send(month(2)+"001011;500030000001;2025-01-01 07:05;NA;133;mmol/L;135;145;final\n", february+"&source=B", "")
	p.wantRows("results", "(?m)^001011,", 1)
}

func TestGeneratedKeysDependOnNoCell(t *testing.T) {
	keyOf := func() string {
		p := &platform{ingesttest.New(t, "id"), t}
		ingesttest.Must(p.try("patient,value\np1,4.0\n", "table=labs&missing_key=generate"))
		return p.Rows()
	}
	if a, b := keyOf(), keyOf(); a == b {
		t.Errorf("the same line gives %s twice, so a reader could try out patient numbers", a)
	}
}

func TestUnnumberedFileWithOtherHeadings(t *testing.T) {
	p := setUp(t, month(1))
	file := unnumbered(1, "^patient.*", "PatNr;Abnahme;Analyt;Wert;Einheit;Untergrenze;Obergrenze;Status")
	p.send(file, january, "cannot amend")
	p.wantRows("results", generatedKey, 56)
}

func TestUnnumberedRepeatsAreReported(t *testing.T) {
	p := setUp(t, month(1))
	p.send(unnumbered(1), january, "cannot amend")
	_, lastDay, _ := strings.Cut(unnumbered(1), "4,7;mmol/L;3,5;5,1;final\n500030000001;2025-01-28")
	p.send(unnumbered(2)+"500030000001;2025-01-28"+lastDay, february, "repeats at least 2 results")
	p.wantRefusal(unnumbered(3), march+"&exports=rolling", "exports=periodic")
}

func TestUnnumberedCorrectionsAndErasure(t *testing.T) {
	p := &platform{ingesttest.New(t, "id"), t}
	p.BeginErasure("gone")
	r := ingesttest.Must(p.try("patient,value\np1,4.0\ngone,5.0\np2,1,1\np3,2,2\n",
		"table=labs&max_rejects=2&missing_key=generate&"+january))
	const amends = "table=labs&max_rejects=1&" + january + "&amends="
	r = ingesttest.Must(p.try("patient,value\np2,1.1\np3,2,2\n", amends+r.DeliveryID.String()))
	ingesttest.Must(p.try("patient,value\np3,2.2\n", amends+r.DeliveryID.String()))
	p.wantRows("labs", generatedKey+"p[123],", 3)
	p.wantRows("labs", "gone", 0)

	// The record can be saved as it is read.
	record := ingesttest.Must(p.SourceRecord(t.Context(), p.Table(), "A"))
	if err := p.EditSourceRecord(t.Context(), profile.RecordEdit{SourceRecord: record, Table: p.Table(), Source: "A"}); err != nil {
		t.Fatal(err)
	}
	ingesttest.Must(p.try("patient,value\np1,4.1\n", "table=labs&"+february))
}

func TestForgottenNumbersGetNoCommand(t *testing.T) {
	p := setUp(t, month(1))
	p.send(unnumbered(1), january, "cannot amend")
	ingesttest.Must(p.try(month(2), february))
	if e := p.wantRefusal(unnumbered(3), march, "last file had it"); strings.Contains(e.Hint, "assay load") {
		t.Errorf("the hint is %s", e.Hint)
	}
}

func TestOnlyNumbersAreGenerated(t *testing.T) {
	for _, key := range [][]string{{"patient"}, {"id", "patient"}} {
		p := &platform{ingesttest.New(t, key...), t}
		p.wantRefusal("id,value\n1,4.0\n", "table=labs&missing_key=generate", "HEADING:patient")
		p.wantRefusal("value\n4.0\n", "table=labs&missing_key=generate", "HEADING:")
	}
}
