package ingest_test

import (
	"encoding/csv"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/testtier"
)

const (
	wideTests = `{"tests":{"Sodium":{"code":"NA","unit":"mmol/L","columns":{"Flag":"flag"}},
		"CRP":{"columns":{"Flag":"flag","CRP unit":"unit"}}}}`
	wideHeader = "p,Sodium,Flag,CRP,CRP unit,Flag\n"
	wideSlot   = "source=W&period=2025-01"
)

func (r *rig) mapWide(mapping string) {
	r.putDocument(catalog.Document{
		Kind: profile.MappingKind, Body: must(ingest.ParseMapping([]byte(mapping))).Encode(),
	})
}

func newLongTable(t *testing.T, more ...string) *rig {
	r := newRig(t, 0)
	r.create("t", append([]string{"p VARCHAR", "test VARCHAR", "value DECIMAL(9,1)", "unit VARCHAR", "flag VARCHAR"}, more...), nil, nil)
	r.mapWide(wideTests)
	return r
}

func TestWideFileBecomesResults(t *testing.T) {
	for name, file := range map[string]string{
		"plain":     wideHeader + "a,151.5,H,<3,mg/L,\nb,,,hemolyzed,mg/L,X\nc,,,,mg/L,\n",
		"reordered": "Laboratory\n\ncrp;Flag;CRP unit;p;Sodium;Flag\n<3;;mg/L;a;151,5;H\nhemolyzed;X;mg/L;b; ;\n",
		"from R":    wideHeader + `"a","151.5","H","<3","mg/L","NA"` + "\n" + `"b","NA","NA","hemolyzed","mg/L","X"`,
		"workbook":  packRows("p|Sodium|Flag|CRP|CRP unit|Flag / a|151.5|H|<3|mg/L| / b|||hemolyzed|mg/L|X"),
		"long":      "p,test,value,unit,flag\na,\"NA\",151.5,mmol/L,H\na,CRP,<3,mg/L,\nb,CRP,hemolyzed,mg/L,X\n",
	} {
		t.Run(name, func(t *testing.T) {
			r := newLongTable(t, "value__comparator VARCHAR", "value__text VARCHAR")
			r.mustSend("t", file, wideSlot+"&null=NA")
			r.wantRows("t", "a,CRP,3.0,mg/L,NULL,<,NULL|a,NA,151.5,mmol/L,H,NULL,NULL|b,CRP,NULL,mg/L,X,NULL,hemolyzed")
			if again := r.mustSend("t", file, wideSlot+"&null=NA"); !again.Duplicate {
				t.Error("it is loaded twice")
			}
		})
	}
}

func TestWideFilesOfOtherFormats(t *testing.T) {
	type line struct {
		P           string
		Sodium, CRP *float64
	}
	for _, file := range []string{
		`{"p":"a","Sodium":140.5}` + "\n" + `{"CRP":2,"p":"b"}` + "\n" + `{"p":"c","Sodium":1,"CRP":0.25}`,
		parquetOfRows(line{"a", new(140.5), nil}, line{"b", nil, new(2.0)}, line{"c", new(1.0), new(0.25)}),
	} {
		r := newLongTable(t)
		got := r.mustSend("t", file, wideSlot+"&max_rejects=1")
		wantMention(t, got.FirstRejects[0].Column+got.FirstRejects[0].Raw, "CRP{", "Sodium")
		r.wantRows("t", "a,NA,140.5,mmol/L,NULL|b,CRP,2.0,NULL,NULL")
	}
}

func TestWideLineIsRejectedAndCorrectedWhole(t *testing.T) {
	r := newLongTable(t)
	got := r.mustSend("t", wideHeader+"a,140,,5,,\nb,141,,6..,,\nc,14o,,7,,\nd,1,,2,,,3,4\n", wideSlot+"&max_rejects=3")
	wantMention(t, fmt.Sprint(got.FirstRejects), `line 3 (byte 43), column "CRP"`, `column "Sodium"`, "line 5", ": 8")
	r.wantRows("t", "a,CRP,5.0,NULL,NULL|a,NA,140.0,mmol/L,NULL")

	for i, value := range []string{"6", "142"} {
		fixed := must(r.loader.Correct(t.Context(), got.DeliveryID, []reject.Edit{{Line: int64(3 + i), Value: &value}}))
		if now := must(r.loader.Receipt(t.Context(), got.DeliveryID)); fixed.Receipt.Accepted != 2 || now.Amended != int64(i+1) {
			t.Errorf("%d rows correct %d lines", fixed.Receipt.Accepted, now.Amended)
		}
	}
	_, err := r.send("t", wideHeader+"b,141,,6,,\n", "amends="+got.DeliveryID.String())
	wantMention(t, err, "corrected already")
}

func TestWideMistakesAreRefused(t *testing.T) {
	for file, want := range map[string]string{
		"p,CRP,CRP\na,1,2\n":   "several columns",
		"p,Na,Urea\na,140,5\n": "headings are unclear",
		"p;Sodium;CRP\n" + numberedLines(100, 30, "a;#,5;1.#"): "would be 1234",
	} {
		_, err := newLongTable(t).send("t", file, wideSlot)
		wantMention(t, err, want)
	}

	_, err := newLongTable(t).send("t", "p,Sodium,CRP\n"+numberedLines(0, 8, "a,#,1")+"b,x1,1\nc,x2,1\n", wideSlot+"&max_rejects=15%25")
	wantMention(t, err, "2 of 10")
}

func TestWideYearIsSplit(t *testing.T) {
	r := newLongTable(t, "day DATE")
	file := "p,day,Sodium,CRP\n" + numberedLines(0, 3000, "p#,2025-01-09,140,1") + "x,2025-02-31,1,2\ny,2025-01-09,1,2x\n" +
		numberedLines(0, 2000, "z#,2025-02-01,141,2")
	r.wantSplit(file, "", "2025-01:6000 2025-02:4000")
	if n := len(r.rows("t")); n != 10_000 {
		t.Errorf("%d rows", n)
	}
}

func TestWideFileAddsNoColumnsToResults(t *testing.T) {
	r := newRig(t, 0)
	r.mustSend("t", "p,test,value\na,K,4.1\n", "source=A&period=2025-01")
	r.putDocument(catalog.Document{Kind: catalog.MeasureKind, Body: `{"test":[2],"value":[3]}`})
	_, err := r.send("t", "p,K,Hb\nb,4.4,13\n", wideSlot)
	wantMention(t, err, "each column of results is taken for one")
}

func TestEveryValueOfRealWideFileIsFound(t *testing.T) {
	testtier.Integration(t, "reads public files outside the repository")
	text := string(must(os.ReadFile(testtier.PublicFile(t, "nhanes_wide_metals.csv"))))
	lines := must(csv.NewReader(strings.NewReader(text)).ReadAll())
	result := func(who, test, value string) string {
		return fmt.Sprint(who, test, must(strconv.ParseFloat(value, 64)))
	}
	want := []string{result("0", "none", "0.5")}
	for _, line := range lines[1:] {
		for i, cell := range line[1:] {
			if cell != "" {
				want = append(want, result(line[0], lines[0][i+1], cell))
			}
		}
	}

	r := newRig(t, 0)
	r.mustSend("t", "SEQN,test,value\n0,none,0.5\n", "source=A&period=2025-01")
	r.mapWide(`{"tests":{"` + strings.Join(lines[0][1:], `":{},"`) + `":{}}}`)
	r.mustSend("t", text, wideSlot)
	var got []string
	for _, row := range r.rows("t") {
		got = append(got, result(row[0], row[1], row[2]))
	}
	slices.Sort(got)
	if slices.Sort(want); !slices.Equal(got, want) {
		t.Errorf("%d results differ from the file's %d", len(got), len(want))
	}
}
