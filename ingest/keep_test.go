package ingest_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"golang.org/x/text/encoding/charmap"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/raft/catalog"
)

// newAskingRig has the table t, for whose column patient the heading Karte is only a guess.
func newAskingRig(t *testing.T) *rig {
	t.Helper()
	r := newRig(t, 0)
	must(r.log.Propose(t.Context(), catalog.RaiseLevel(catalog.MaxLevel)))
	r.create("t", []string{"patient VARCHAR", "taken DATE", "test VARCHAR", "value DECIMAL(9,3)"}, nil, nil)
	return r
}

// The answer must read a kept file as a load with the right columns reads the original.
func TestKeptFilesOfEveryFormat(t *testing.T) {
	t.Parallel()
	const text = "Bericht\n\nKarte;Datum;Analyt;Wert\r\n007;14.01.2025;\"Hä\nm\";1,234\r\n\r\n008;15.01.2025;K;4,5\r\n"
	type row struct {
		Karte, Datum, Analyt string
		Wert                 float64
	}
	for name, c := range map[string]struct{ file, query string }{
		"text":      {text, ""},
		"code page": {must(charmap.Windows1252.NewEncoder().String(text)), "&encoding=windows-1252"},
		"archive":   {packed("a.csv", text), ""},
		"workbook":  {packRows("Karte|Datum|Analyt|Wert / @007|2025-01-14|Hb|1.234 / @008|2025-01-15|K|4.5"), ""},
		"JSON Lines": {`{"Karte":"007","Datum":"2025-01-14","Analyt":"H\tb","Wert":1.234}` + "\n" +
			`{"Karte":"008","Datum":"2025-01-15","Analyt":"K","Wert":4.5}`, ""},
		"Parquet": {parquetFile(t, []row{{"007", "2025-01-14", "Hb", 1.234}, {"008", "2025-01-15", "K", 4.5}}, 2), ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			query := "source=A&period=2025-01" + c.query
			direct := newAskingRig(t)
			want := direct.mustSend("t", c.file, query+"&columns=Karte:patient|Datum:taken|Analyt:test|Wert:value")

			r := newAskingRig(t)
			kept := r.mustSend("t", c.file, query)
			if kept.Question == nil {
				t.Fatalf("the file is not kept: %+v", kept)
			}
			got := must(r.loader.Answer(t.Context(), kept.DeliveryID, ingest.Answer{}))
			if rows := fmt.Sprint(r.rows("t")); rows != fmt.Sprint(direct.rows("t")) || got.Accepted != 2 {
				t.Errorf("the rows are %s, want %s", rows, direct.rows("t"))
			}
			if got.SHA256 != want.SHA256 || got.Sheet+got.Member != want.Sheet+want.Member {
				t.Errorf("the receipt is %+v, want %+v", got, want)
			}
			if !r.mustSend("t", c.file, "source=A&period=2025-01").Duplicate { // the encoding is remembered too
				t.Error("the same file is no duplicate")
			}
		})
	}
}

func TestKeptLinesKeepTheirNumbers(t *testing.T) {
	t.Parallel()
	r := newAskingRig(t)
	file := "Karte,Datum,Analyt,Wert\n\n" + strings.Repeat("007,2025-01-14,K,4.5\n", 9) + "008,2025-01-99,K,4.5\n"
	kept := r.mustSend("t", file, "source=A&period=2025-01")
	got := must(r.loader.Answer(t.Context(), kept.DeliveryID, ingest.Answer{}))
	if got.Rejected != 1 || got.FirstRejects[0].Line != 12 {
		t.Errorf("the rejects are %+v", got.FirstRejects)
	}
}

func TestEachFileOfASplitUploadIsKept(t *testing.T) {
	t.Parallel()
	r := newAskingRig(t)
	const header = "Karte,Datum,Analyt,Wert\n"
	upload := packed("a.csv", header+"007,2025-01-14,K,4.5\n007,2025-02-14,K,4.6\n", "b.csv", header+"008,2025-03-14,K,4.7\n")
	get := url.Values{"source": {"A"}, "split": {"month"}}.Get
	req := must(ingest.ParseRequest(get))
	req.Table, req.Body = "t", strings.NewReader(upload)
	split := must(r.loader.LoadSplit(t.Context(), req, must(ingest.ParseSplit(req, get))))
	if len(split.Files) != 2 || split.Files[0].Receipt.Question == nil {
		t.Fatalf("the outcome is %+v", split)
	}

	got := must(r.loader.Answer(t.Context(), split.Files[0].Receipt.DeliveryID, ingest.Answer{}))
	if len(got.Months) != 2 {
		t.Errorf("the first file has the months %+v", got.Months)
	}
	r.wantRows("t", "007,2025-01-14,K,4.500|007,2025-02-14,K,4.600|008,2025-03-14,K,4.700")
}

func TestARefusedAnswerKeepsTheFile(t *testing.T) {
	t.Parallel()
	r := newAskingRig(t)
	kept := r.mustSend("t", "Karte,Datum,Analyt,Wert\n007,01/02/2025,K,4.5\n008,03/02/2025,K,4.6\n", "source=A&period=x")
	_, err := r.loader.Answer(t.Context(), kept.DeliveryID, ingest.Answer{})
	wantMention(t, err, "answer again")

	a := ingest.Answer{Parameters: map[string]string{"date_format": "%d/%m/%Y"}}
	must(r.loader.Answer(t.Context(), kept.DeliveryID, a))
	r.wantRows("t", "007,2025-02-01,K,4.500|008,2025-02-03,K,4.600")
}
