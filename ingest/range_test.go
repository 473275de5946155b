package ingest_test

import (
	"fmt"
	"os"
	"testing"

	"github.com/assaydb/assay/ingest/reject"
)

const (
	rangeSlot   = "source=A&period=2025-01"
	rangeColumn = "&columns=Range:lo..hi"
)

func newRangeTable(t *testing.T, more ...string) *rig {
	r := newRig(t, 0)
	r.create("t", append([]string{"p VARCHAR", "lo DECIMAL(9,1)", "hi DECIMAL(9,1)"}, more...), nil, nil)
	return r
}

func TestRangeFillsBothLimits(t *testing.T) {
	type line struct {
		P     string
		Range *string
	}
	const plain = "p,Range\na,3.5-5.1\nb,<5\nc,>60\nd,\ne,negative\n"
	for name, file := range map[string]string{
		"plain":     plain,
		"commas":    "Range;p\n3,5 - 5,1;a\nLT 5;b\n≥60;c\n;d\nnegative;e\n",
		"quoted":    `"p","Range"` + "\n" + `"a","3,5-5,1"` + "\n" + `"b","<5"` + "\n" + `"c",">60"` + "\n" + `"d",""` + "\n" + `"e","negative"`,
		"delimiter": "p,Range\na,3.5-5.1,\nb,<5,\nc,>60,\nd,,\ne,negative,\n",
		"workbook":  packRows("p|Range / a|3.5-5.1 / b|<5 / c|>60 / d| / e|negative"),
		"JSON": `{"p":"d"}` + "\n" + `{"p":"a","Range":"3,5-5,1"}` + "\n" + `{"Range":"<5","p":"b"}` + "\n" +
			`{"p":"c","Range":">60"}` + "\n" + `{"p":"e","Range":"negative"}`,
		"Parquet": parquetOfRows(line{"a", new("3.5-5.1")}, line{"b", new("<5")}, line{"c", new(">60")}, line{"d", nil},
			line{"e", new("negative")}),
	} {
		t.Run(name, func(t *testing.T) {
			r := newRangeTable(t, "lo__text VARCHAR")
			r.mustSend("t", file, rangeSlot+rangeColumn+"&dry_run=1")
			r.mustSend("t", file, rangeSlot+rangeColumn)
			r.wantRows("t", "a,3.5,5.1,NULL|b,NULL,5.0,NULL|c,60.0,NULL,NULL|d,NULL,NULL,NULL|e,NULL,NULL,negative")
		})
	}

	r := newRig(t, 0)
	r.mustSend("t", plain, rangeSlot+rangeColumn)
	r.wantRows("t", "a,3.5,5.1,NULL|b,NULL,5.0,NULL|c,60.0,NULL,NULL|d,NULL,NULL,NULL|e,NULL,NULL,negative")

	r.mustSend("u", "test,Range\nK,3.5-5.1\nCRP,<5\n", rangeColumn[1:])
	r.wantRows("u", "CRP,NULL,5.0|K,3.5,5.1")
}

func TestRangeIsNotGuessed(t *testing.T) {
	for cell, want := range map[string]string{
		"3.5-5.1 mmol/l": "3.5,5.1,mmol/L,NULL",
		"<5mmol/L":       "NULL,5.0,mmol/L,NULL",
		"-2 - 3":         "-2.0,3.0,mmol/L,NULL",
		"70-100 mg/dL":   "NULL,NULL,mmol/L,70-100 mg/dL",
		"low mmol/L":     "NULL,NULL,mmol/L,low mmol/L",
		"5":              "NULL,NULL,mmol/L,range 5",
		"<1e3":           "NULL,NULL,mmol/L,range <1e3",
		"60-":            "NULL,NULL,mmol/L,range 60-",
		`"see ""a"""`:    `NULL,NULL,mmol/L,see "a"`,
	} {
		r := newRangeTable(t, "unit VARCHAR", "lo__text VARCHAR")
		r.mustSend("t", "p,Range,unit\nb,1-2,g\na,"+cell+",mmol/L\nc,1-2,g\n", rangeSlot+rangeColumn)
		r.wantRows("t", "a,"+want+"|b,1.0,2.0,g,NULL|c,1.0,2.0,g,NULL")
	}
}

func TestRangeBesideMergedFields(t *testing.T) {
	r := newRangeTable(t, "at TIMESTAMP")
	r.mustSend("t", "p,Day,Range,Time,Max\na,2025-01-09,1-2,07:05,2\nb,2025-01-09,,08:00,4\n",
		rangeSlot+rangeColumn+"|Day:at|Time:at|Max:hi")
	r.wantRows("t", "a,1.0,2.0,2025-01-09T07:05:00Z|b,NULL,4.0,2025-01-09T08:00:00Z")
}

func TestRangeIsRejectedAndCorrected(t *testing.T) {
	r := newRangeTable(t)
	got := r.mustSend("t", "p,Range\na,1-2\nb,1-2.25\nc,see note\nd,1-2,x,y\ne\nf,3-4\n",
		rangeSlot+rangeColumn+"&max_rejects=4")
	wantMention(t, fmt.Sprint(got.FirstRejects), `column "hi"`, `column "lo"`, ": 4", ": 1]")
	wantMention(t, got.FirstRejects[0].CellSpan, "[2 8]")

	must(r.loader.Correct(t.Context(), got.DeliveryID, []reject.Edit{{Line: 3, Value: new("1-2.2")}}))
	r.mustSend("t", "p,Range\nc,<7\n", "amends="+got.DeliveryID.String()+rangeColumn)
	r.wantRows("t", "a,1.0,2.0|b,1.0,2.2|c,NULL,7.0|f,3.0,4.0")

	type line struct{ P, Range string }
	got = newRangeTable(t).mustSend("t", parquetOfRows(line{"a", "1-2"}, line{"b", "1-2.25"}),
		rangeSlot+rangeColumn+"&max_rejects=1")
	wantMention(t, got.FirstRejects[0].Raw, `{"P":"b","Range":"1-2.25"}`)
}

func TestColumnWithTwoDotsKeepsItsMeaning(t *testing.T) {
	r := newRangeTable(t, "lo..hi VARCHAR")
	r.mustSend("t", "p,lo,hi,Range\na,,,1-2\n", rangeSlot+rangeColumn)
	r.wantRows("t", "a,NULL,NULL,1-2")

	r.mustSend("u", "a..b,Glu\n1-2,3-4\n", "columns=Glu:Glucose..mg.dL.&header=1")
	wantMention(t, r.table("u"), "a..b VARCHAR, Glucose..mg.dL. VARCHAR")
}

func TestRangeCountsAsFilledInANewHeader(t *testing.T) {
	r := newRangeTable(t, "unit VARCHAR")
	r.mustSend("t", "p,Range,Einheit\na,1-2,g\n", rangeSlot+rangeColumn)
	r.wantRows("t", "a,1.0,2.0,g")
}

func TestRangeIsRemembered(t *testing.T) {
	r := newRangeTable(t)
	r.mustSend("t", "p,Range\na,1-2\n", rangeSlot+rangeColumn+"&remember=1")
	r.mustSend("t", "p,Range\nb,3-4\n", "source=A&period=2025-02")
	r.mustSend("t", "p,Range\nc,5-6\n", "source=A&period=2025-03")
	r.wantRows("t", "a,1.0,2.0|b,3.0,4.0|c,5.0,6.0")
}

func TestRangeIsSplitByPeriodAndHealed(t *testing.T) {
	r := newRangeTable(t, "day DATE")
	r.mustSend("t", "p,Range,day\na,1-2,2025-01-09\nb,<4,2025-02-09\n", "source=B&split=month&period_column=day"+rangeColumn)
	r.wantRows("t", "a,1.0,2.0,2025-01-09|b,NULL,4.0,2025-02-09")

	r = newRangeTable(t)
	const file = "p,Range\na,1-2\n"
	lost := r.mustSend("t", file, rangeSlot+rangeColumn)
	for s := range r.log.Snapshot().SegmentsOf(lost.DeliveryID) {
		must(0, os.Remove(r.store.SegmentPath(s)))
	}
	wantMention(t, r.mustSend("t", file, rangeSlot+rangeColumn).Warnings, "restores them")
	r.wantRows("t", "a,1.0,2.0")
}

func TestRangeInAWideFile(t *testing.T) {
	r := newLongTable(t, "lo INT", "hi INT")
	got := r.mustSend("t", "p,Range,Sodium,CRP\na,1-2,140,5\nb,1-2,1,2,3\n", wideSlot+rangeColumn+"&max_rejects=1")
	wantMention(t, got.FirstRejects[0].Reason, ": 5")
	r.wantRows("t", "a,CRP,5.0,NULL,NULL,1,2|a,NA,140.0,mmol/L,NULL,1,2")

	r.mapWide(`{"tests":{"CRP":{"columns":{"Range":"lo..hi"}}}}`)
	_, err := r.send("t", "p,CRP,Range\na,1,<5\n", "source=W&period=2025-02")
	wantMention(t, err, "cannot fill two columns")
}

func TestRangesOfJoinedParts(t *testing.T) {
	r := newRangeTable(t)
	r.mustSend("t", packed("a.csv", "p;Range\na;1.5-2.5\n", "b.csv", "p;Range\nb;3.5-4.5\n"), rangeSlot+rangeColumn+"&member=*.csv")
	r.wantRows("t", "a,1.5,2.5|b,3.5,4.5")

	_, err := newRangeTable(t).send("t", packed("a.csv", "p;Range\na;1.5-2.5\n", "b.csv", "p;Range\nb;3,5-4,5\n"),
		rangeSlot+rangeColumn+"&member=*.csv")
	wantMention(t, err, "one by one")
}
