package ingest_test

import (
	"io"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/ingesttest"
	"github.com/assaydb/assay/ingest/pseudonym"
	"github.com/assaydb/assay/ingest/unpack"
)

func TestListInSeveralSheets(t *testing.T) {
	first := worksheet{name: "A", rows: "source|patient / H1|P1"}
	for _, c := range []struct{ other, sheet, code string }{
		{other: "H2|P2 / H2|P3", code: "list-incomplete"},
		{other: "H2|P2 / H2|P3", sheet: "A"},
		{other: "Ask the office"},
	} {
		book := strings.NewReader(packSheets(first, worksheet{name: "B", rows: c.other}))
		body, err := unpack.Open(t.Context(), book, unpack.Config{Sheet: c.sheet, List: &dialect.List{Strict: true}})
		if err == nil {
			body.Close()
		}
		if ingesttest.Code(err) != c.code {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}

func TestPseudonymizerDropsNoEntry(t *testing.T) {
	const header, numbers = "source,patient\n", "H1,100001\nH1,100002\nH1,100004\n"
	key := must(pseudonym.ReadKey(strings.NewReader(strings.Repeat("0b", 32))))
	for _, c := range []struct {
		file string
		list *dialect.List
		code string
	}{
		{file: header + numbers + "# H2,P100005\n", list: &dialect.List{Strict: true}, code: "list-incomplete"},
		{file: "# H2,P100005\n" + header + numbers, code: "list-incomplete"},
		{file: "Patients of March\n" + header + numbers + "Total,3\n"},
	} {
		_, err := pseudonym.Rewrite(t.Context(), io.Discard, strings.NewReader(c.file),
			pseudonym.Config{Key: key, Columns: []string{"patient"}, Input: unpack.Config{List: c.list}})
		if ingesttest.Code(err) != c.code {
			t.Errorf("%q: got %v", c.file, err)
		}
	}
}
