package ingest_test

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

func TestColumnsAreRememberedPerSourceAndHeader(t *testing.T) {
	r := labRig(t)
	const columns = "&columns=Nr:id|Wert:v|Notiz:"
	refused := func(file, query string) {
		t.Helper()
		if _, err := r.send("t", file, query); !errs.Is(err, errs.Meaning) {
			t.Errorf("%q with %s: %v", file, query, err)
		}
	}

	r.mustSend("t", "Nr,Wert,Notiz\na,1,x\n", "source=A&period=2025-01&dry_run=1"+columns)
	refused("Nr,Wert,Notiz\na,1,x\n", "source=A&period=2025-01")

	r.mustSend("t", "Nr,Wert,Notiz\na,1,x\n", "source=A&period=2025-01"+columns)
	r.mustSend("t", "Nr,Wert,Notiz\nb,2,x\n", "source=A&period=2025-02")
	next := r.mustSend("t", "wert,Notiz,NR\n3,x,c\nbad,x,d\n",
		"source=A&period=2025-03&max_rejects=1&filename=in/march.csv")
	if !next.Remembered || next.FileName != "march.csv" {
		t.Errorf("the receipt says %v and %q", next.Remembered, next.FileName)
	}
	r.wantOpen(next, "3 wert=bad")
	must(r.correct(next, `{"line":3,"value":"4"}`))
	r.mustSend("t", `{"Nr":"e","Wert":5,"Notiz":{"a":1}}`, "source=A&period=2025-04")
	r.wantSplit("Nr,Wert,Notiz\nf,6,x\n", "filename=2025-05.csv", "2025-05:1")
	if !r.mustSend("t", "Nr,Wert,Notiz\nb,2,x\n", "source=A&period=2025-02").Duplicate {
		t.Error("the same file is no duplicate under its remembered columns")
	}
	r.wantRows("t", "a,NULL,1|b,NULL,2|c,NULL,3|d,NULL,4|e,NULL,5|f,NULL,6")

	refused("Nr,Wert,Notiz\ng,7,x\n", "source=B&period=2025-06")
	r.mustSend("t", "Nr,Wert\ng,7\n", "source=A&period=2025-06&dry_run=1") // most of its headings are known

	// Leaving out Notiz was no decision against a column that did not exist yet.
	table, _ := r.log.Snapshot().Table("t")
	wider := *table
	wider.Columns = append(wider.Columns[:3:3], schema.Column{Name: "notiz", Type: schema.TypeVarchar})
	must(r.log.Propose(t.Context(), &catalog.PutTable{Table: wider, Expect: table.Version, At: 2}))
	refused("Nr,Wert,Notiz\ng,7,x\n", "source=A&period=2025-06")
	if len(r.log.Snapshot().Documents(profile.RememberedKind, table.ID)) != 1 {
		t.Error("there is not one document")
	}
}

func TestRefusalNamesTheTableThatFits(t *testing.T) {
	r := labRig(t)
	r.create("codes", []string{"code VARCHAR", "name VARCHAR"}, nil, nil)
	r.create("flags", []string{"raised BOOLEAN"}, nil, nil)
	for _, table := range []string{"codes", "flags"} {
		_, err := r.send(table, quarter, "source=A&header=1")
		if err == nil || !strings.Contains(err.Error(), `the file fits table "t"`) {
			t.Error(table, err)
		}
	}
}

func TestRehearsalClaimsNothing(t *testing.T) {
	r := newRig(t, 0)
	said := r.mustSend("t", quarter, "dry_run=1").Fixed
	r.mustSend("t", quarter, "")
	said = append(said, r.mustSend("t", takenHeader+"e,2025-01-01,5\n", "dry_run=1").Warnings...)
	for _, want := range []string{"would create", "would be fixed", "would be added"} {
		if !strings.Contains(strings.Join(said, "\n"), want) {
			t.Errorf("%q is not in %q", want, said)
		}
	}
}
