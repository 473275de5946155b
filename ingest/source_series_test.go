package ingest_test

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"maps"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"
	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/testtier"
)

// numberedLines repeats a line, in which # counts from a number.
func numberedLines(from, n int, line string) string {
	var out strings.Builder
	for i := range n {
		out.WriteString(strings.ReplaceAll(line, "#", strconv.Itoa(from+i)) + "\n")
	}
	return out.String()
}

func parquetOfRows[T any](rows ...T) string {
	var out bytes.Buffer
	must(0, parquet.Write(&out, rows))
	return out.String()
}

var (
	densities = "k;v\n" + numberedLines(100, 400, "a#;1.#")
	earlyDays = "k;v\n" + strings.Repeat("a;04/02/2025\n", 150)
	twoTests  = "k,Hb,Unit,Na,Unit\na,13,g/dL,140,mmol/L\n"
	swapped   = "k,Na,Unit,Hb,Unit\nb,141,mmol/L,14,g/dL\n"
)

// Each case sends its files as the months of one source. A file may begin with options and a question mark.
var seriesCases = map[string]struct {
	files    []string
	asks     string // an option that the refusal of one file must offer; the file is then sent with it
	row      string // that the last file must add
	warns    string // in the last receipt; "" if nothing but a comparison with other periods may
	rejected int64
}{
	"a lone comma asks once": {
		files: []string{densities + "z;1,02\n", densities + "y;1,03\n"}, asks: "decimal=.",
		row: "a100,1.100", warns: "another notation", rejected: 1,
	},
	"a lone comma against the record": {
		files: []string{"k;v\na;0.5\nb;neg\n", densities + "z;1,02\n"}, row: "a100,1.100,NULL", warns: "another notation", rejected: 1,
	},
	"a typed comma with three places": {files: []string{densities + "y;0.5\nz;1,020\n"}, row: "a100,1.100", warns: "another notation", rejected: 1},
	"a lone point among thousands": {
		files: []string{"thousands=.?k;v\na;1.000\nb;0,5\n", densities + "z;4.5\n"},
		row:   "a100,1100.0", warns: "another notation", rejected: 1,
	},
	"a changed habit": {files: []string{"k;v\na;0,5\n", "k;v\na;0.25\nb;1.125\n", "k;v\nc;2.125\n"}, row: "c,2.125"},
	"both separators": {files: []string{"k;v\na;0,5\nb;0.5\nc;1,5\nd;2.5\ne;3.5\nf;1.250\n"}, asks: "decimal=.", row: "f,1.250", warns: "another notation", rejected: 2},
	"a separator per column": {
		files: []string{"w;v\n" + numberedLines(100, 30, "#,5;1.#"), "w;v\n70,5;1.025\n"}, asks: "decimals=v:.", row: "70.5,1.025",
	},
	"counts beside commas": {files: []string{"w;v\n0,5;2.500\n1,5;800\n"}, row: "0.5,2500", warns: "became 1234"},
	"large counts":         {files: []string{"w;v\n0,5;250.000\n1,5;98.000\n"}, row: "1.5,98000", asks: "decimals=v:,"},
	"commas among many whole numbers": {
		files: []string{"k;v\n" + strings.Repeat("a;4,5\nb;2,5\nc;1.250\n"+strings.Repeat("d;7\n", 20), 300)}, row: "c,1250.0",
		asks: "thousands=.",
	},
	"a whole number among fractions": {
		files: []string{"w;v\n" + numberedLines(100, 10, "0,5;1.#") + "0,5;1\n"}, asks: "decimals=v:.", row: "0.5,1.100",
	},
	"codes for missing fractions": {
		files: []string{"w;v\n" + numberedLines(100, 40, "0,5;1.#") + strings.Repeat("0,5;999\n", 4)},
		asks:  "decimals=v:.", row: "0.5,1.100",
	},
	"commas between semicolons": {files: []string{"w;v\n" + numberedLines(100, 9, "0.5;15,#")}, asks: "decimals=v:,", row: "0.5,15.100"},
	"a leap after commas":       {files: []string{"k;v\na;1,02\n", densities}, asks: "decimal=.", row: "a100,1.100"},
	"a leap after points": {
		files: []string{"k,v\na,1.02\n", "k,v\n" + numberedLines(100, 9, `a,"1,#"`)}, asks: "decimal=,", row: "a,1.100",
	},
	"a leap after a declared comma": {files: []string{"decimal=,?k;v\na;1,02\n", densities}, asks: "decimal=.", row: "a100,1.100"},
	"a leap in a short file": {
		files: []string{"k;v\n" + numberedLines(10, 30, "a;1,#"), "k;v\nb;1.025\n"}, asks: "decimal=.", row: "b,1.025",
	},
	"no thousands, ever":       {files: []string{"thousands=none?k;v\na;950,125\n", "k;v\nb;1,250\n"}, row: "b,1.250"},
	"thousands after hundreds": {files: []string{"k;v\na;950,5\n", densities}, row: "a100,1100.0", warns: "became 1234"},
	"one comma in three cells": {files: []string{"k;v\na;1.020\nb;1.015\nc;1,02\n"}, asks: "decimal=.", row: "a,1.020", warns: "another notation", rejected: 1},
	"a typed point with three places": {
		files: []string{"k;v\n" + strings.Repeat("a;1,02\n", 30) + "z;1.025\n"}, row: "a,1.02", warns: "another notation", rejected: 1,
	},
	"a lone date that the period confirms": {files: []string{"period=2025-02?" + earlyDays + "z;13/02/2025\n"}, row: "a,2025-02-04"},
	"another order early in the month": {
		files: []string{"k;v\na;01/20/2025\n", earlyDays + "z;13/02/2025\n"}, row: "a,2025-02-04",
	},
	"short years in another order": {
		files: []string{"k,v\na,17/01/25\n", "k,v\n" + numberedLines(1, 20, "a#,02/#/25")}, row: "a3,2025-02-03",
	},
	"births before 1970": {files: []string{"k,born\na,17/03/68\nb,02/05/81\n"}, row: "a,17/03/68", warns: "born"},
	"a list":             {files: []string{"k,v\nx,1.250\n", "k,v\n\"3,4\",2.250\n"}, row: "3,4,2.250", warns: "is text"},
	"a lone date against the record": {
		files: []string{"k;v\na;20/01/2025\n", earlyDays + "z;02/20/2025\n"}, row: "a,2025-02-04", warns: "another notation", rejected: 1,
	},
	"a lone date asks": {
		files: []string{"period=2025-02?" + earlyDays + "z;02/20/2025\n", "period=2025-03?k;v\nb;01/03/2025\n"},
		asks:  "date_formats=v:%d/%m/%Y", row: "b,2025-03-01",
	},
	"short years in the period": {files: []string{"k,v\na,1/17/25\nb,1/3/25\n", "k,v\nc,2/3/25\n", "k,v\nd,2025-03-04\n"}, row: "d,2025-03-04"},
	"short years of births":     {files: []string{"k,born\na,03.04.85\n", "k,born\nb,05.06.91\n"}, asks: "date_formats=born:%d.%m.%y", row: "b,1991-06-05"},
	"a zone's name":             {files: []string{"k,v\na,17.01.2025 9:30 MEZ\n"}, row: "a,17.01.2025 9:30 MEZ", warns: "timestamp_format"},

	"the zone":                {files: []string{"tz=Asia/Tokyo?k,v\na,2025-01-09 10:00\n", "k,v\nb,\n", "k,v\nc,2025-03-09 10:00\n"}, row: "c,2025-03-09T01:00:00Z"},
	"the code page":           {files: []string{"encoding=windows-1250?k,v\n\xf8ez,1\n", "k,v\nmo\xe8,1\n"}, row: "moč,1"},
	"UTF-8 after a code page": {files: []string{"encoding=windows-1250?k,v\n\xf8ez,1\n", "k,v\nmoč,1\n"}, row: "moč,1"},
	"missing-value codes":     {files: []string{"null=-99?k,v\na,1\n", "k,v\nb,-99\n"}, row: "b,NULL"},
	"a forgotten trailer":     {files: []string{"trailer=1?k,v\na,1\nb,1\n", "k,v\nc,1\nd,1\n"}, row: "d,1", warns: "trailer=1"},
	"the sheet": {
		files: []string{
			packSheets(worksheet{name: "Read me", rows: "k|v / ask|us"}, worksheet{name: "Lab", rows: "k|v|w / a|1|2"}),
			packSheets(worksheet{name: "Read me", rows: "k|v / ask|us"}, worksheet{name: "Lab", rows: "k|v|w / b|1|2"}),
		}, asks: "sheet=Lab", row: "b,1,2",
	},
	"repeated headings": {
		files: []string{twoTests, swapped, swapped + "c,1,mmol/L,2,g/dL\n", twoTests + "d,1,g/dL,2,mmol/L\n"},
		asks:  "columns=Unit#1:Unit_2|Unit#2:Unit", row: "d,1,g/dL,2,mmol/L",
	},

	"printed doubles":           {files: []string{"k,v\na,0.3333333333333333\n", "k,v\nb,0.0033333333333333335\n"}, row: "b,0.0033333333333333335"},
	"more digits than a double": {files: []string{"k,v\na,0.12345678901234567\n"}, row: "a,0.12345678901234567"},
	"placeholders":              {files: []string{"k,n,v\na,1,NA\n", "k,n,v\nb,1,folgt\n", "k,n,v\nc,1,2.50\nd,1,3\n"}, row: "d,1,3.00,NULL"},
	"sodium":                    {files: []string{"v,test\n140,NA\n"}, row: "140,NA", warns: "null="},
	"Parquet without a type": {
		files: []string{parquetOfRows(struct{ V *int32 }{}), parquetOfRows(struct{ V float64 }{1.5})}, row: "1.5",
	},
	"identifiers gain letters": {files: []string{"k,v\n1,1\n", "k,v\n2,1\n3,1\nX17,1\n"}, row: "2,1", warns: "retype t k VARCHAR", rejected: 1},
	"quoted codes":             {files: []string{"k,v\n\"38.1\",1\n\"38.10\",2\n"}, row: "38.1,1", warns: "in quotes"},
	"codes in JSON":            {files: []string{`{"k":"38.1","v":1}` + "\n" + `{"k":"38.10","v":2}`}, row: "38.1,1", warns: "in quotes"},
	"everything in quotes":     {files: []string{"k,v\n\"38.1\",\"1\"\n\"38.15\",\"2\"\n"}, row: "38.10,1"},
	"signs of its own": {
		files: []string{"k,v,v__comparator\na,1,GE\nb,1,≥\nc,1,\nd,1,ca.\n"}, row: "a,1,>=", warns: "rejected", rejected: 1,
	},

	"a sign in the format":       {files: []string{packRows("k|v / a|~90 / b|~0 / c|7 / d|8")}, row: "a,90,>,NULL", warns: "number format"},
	"summary rows":               {files: []string{packRows("k|v / a|1 / b|3 / Mitte|=MEDIAN(B2:B3)→2.5")}, row: "b,3", warns: "1 summary row"},
	"thousands typed in a sheet": {files: []string{packRows("k|v / a|1 / b|3 / c|2,500,000")}, asks: "force=1", row: "b,3,NULL", warns: "thousands="},
	"another line of units":      {files: []string{"k,v\n,mg/dL\nP1,1.5\nP2,2.5\n", "k,v\n,mg/L\nP3,1.5\nP4,2.5\n"}, row: "P3,1.5", warns: `to "mg/L"`},
	"what the source always does": {
		files: []string{"encoding=windows-1252?Labor\n\nk;v;d\nK\xe4the;1,5;17.01.2025\nb;2,5;18.01.2025\n", "Labor\n\nk;v;d\nJ\xf6rg;<1,5;07.02.2025\nb;tr\xfcb;08.02.2025\n"},
		row:   "Jörg,1.5,2025-02-07,<,NULL",
	},
}

func TestSeriesOfOneSource(t *testing.T) {
	for name, c := range seriesCases {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, 0)
			var last *ingest.Receipt
			for i, file := range c.files {
				query := fmt.Sprintf("source=A&period=2025-%02d", i+1)
				if options := regexp.MustCompile(`^\w+=\S+?\?`).FindString(file); options != "" {
					query, file = options[:len(options)-1]+"&"+query, file[len(options):]
				}
				var err error
				if last, err = r.send("t", file, query); err != nil && c.asks != "" {
					wantMention(t, err, "\n  "+c.asks+" -> ")
					option, value, _ := strings.Cut(c.asks, "=")
					last, c.asks = r.mustSend("t", file, query+"&"+option+"="+url.QueryEscape(value)), ""
				} else if err != nil {
					t.Fatal(i, err)
				}
				r.approved(last)
			}

			rows := r.rows("t")
			rows = rows[len(rows)-int(last.Accepted):]
			if !slices.ContainsFunc(rows, func(row []string) bool { return strings.Join(row, ",") == c.row }) {
				t.Errorf("%q lacks %s", rows[:min(len(rows), 3)], c.row)
			}
			said := slices.DeleteFunc(last.Warnings, func(w string) bool { return strings.Contains(w, "(compared with") })
			if wantMention(t, said, c.warns); c.asks != "" || last.Rejected != c.rejected || c.warns == "" && len(said) > 0 {
				t.Errorf("not asked: %q; %d rejected; warnings %q", c.asks, last.Rejected, said)
			}
		})
	}
}

func (r *rig) putDocument(doc catalog.Document) {
	table, _ := r.log.Snapshot().Table("t")
	doc.Table = table.ID
	must(r.log.Propose(r.t.Context(), &catalog.PutDocument{Document: doc, At: 1}))
}

func TestRecordHoldsNoGuess(t *testing.T) {
	r := newRig(t, 0)
	r.mustSend("t", "v,d\n1.250,01.02.2025\n", "source=A&period=1")
	table, _ := r.log.Snapshot().Table("t")
	want := func(text string) {
		t.Helper()
		if got := fmt.Sprint(must(r.loader.SourceRecord(t.Context(), table, "A")).Habits); got != text {
			t.Errorf("the record is %s, want %s", got, text)
		}
	}
	want("{map[] map[]}")

	mistake := r.mustSend("t", "v;d\n1,5;\n", "source=A&period=2&tz=Asia/Tokyo")
	want("{map[tz:Asia/Tokyo] map[v:decimal=,]}")
	must(r.loader.Revert(t.Context(), mistake.DeliveryID, txn.Choices{}))
	want("{map[] map[]}")

	edit := profile.RecordEdit{Table: table, Source: "A"}
	edit.Notation = map[string]receipt.Notation{"D": {DateFormat: "%m/%d/%Y"}}
	must(0, r.loader.EditSourceRecord(t.Context(), edit))
	r.mustSend("t", "v,d\n0.5,03/04/2025\n", "source=A&period=3")
	r.wantRows("t", "0.500,2025-03-04|1.250,2025-02-01")
	want("{map[] map[d:date_format=%m/%d/%Y v:decimal=.]}")
}

func TestReplacementIsCompared(t *testing.T) {
	const january = "source=A&period=2025-01"
	month := "k,d\n" + numberedLines(10, 20, "a,2025-01-#")
	for check, file := range map[string]string{
		"replaced_rows": "k,d\nlate,2025-01-30\n",
		"replaced_days": "k,d\n" + strings.Repeat(numberedLines(20, 10, "a,2025-01-#"), 2),
	} {
		r := newRig(t, 0)
		r.mustSend("t", month, january)
		if got := r.mustSend("t", month[:len(month)-13], january); len(got.Warnings) > 0 {
			t.Errorf("a correction: %q", got.Warnings)
		}
		got := r.mustSend("t", file, january)
		wantMention(t, got.Losses[0].Check, check)
		wantMention(t, got.Warnings[0], "mode=append")
	}
}

func TestPointsInWholeNumbersAsk(t *testing.T) {
	r := newRig(t, 0)
	r.create("t", []string{"k VARCHAR", "n INT"}, nil, nil)
	const file = "k;n\n3,4;21.450\n5,6;8.120\n"
	_, err := r.send("t", file, "source=A&period=1")
	wantMention(t, err, `decimal=, -> "21.450" is 21450`)
	r.mustSend("t", file, "source=A&period=1&decimal=,")
	r.mustSend("t", "k;n\nx;7.010\n", "source=A&period=2")
	r.wantRows("t", "3,4,21450|5,6,8120|x,7010")
}

func TestEncryptedFileIsNamed(t *testing.T) {
	_, err := newRig(t, 0).send("t", "\x85\x01\x0c\x03"+strings.Repeat("\x91k\n", 20), "")
	wantMention(t, err, "PGP")
}

func TestRealMonthsSeldomWarn(t *testing.T) {
	testtier.Integration(t, "reads public files outside the repository")
	var warned rate
	for name, dateField := range map[string]int{
		"synthea_observations.csv": 0, "omop_measurement.csv.gz": 3, "nhanes_wide_metals.csv": -1,
		"nhanes_lab_results_long.csv.gz": -1,
	} {
		text := must(os.ReadFile(testtier.PublicFile(t, name)))
		if strings.HasSuffix(name, ".gz") {
			text = must(io.ReadAll(io.LimitReader(must(gzip.NewReader(bytes.NewReader(text))), 8<<20)))
		}
		lines := strings.SplitAfter(string(text), "\n")
		months := map[string][]string{}
		for _, line := range lines[1 : len(lines)-1] {
			n := xxh3.HashString(line) % 24
			month := fmt.Sprintf("%d-%02d", 2020+n/12, 1+n%12)
			if dateField >= 0 {
				month = strings.Split(line, ",")[dateField][:len(month)]
			}
			months[month] = append(months[month], line)
		}

		r := newRig(t, 0)
		for i, month := range slices.Sorted(maps.Keys(months)) {
			got := r.approved(r.mustSend("t", lines[0]+strings.Join(months[month], ""), "source=A&period="+month))
			if warned.of += min(i, 1); i > 0 && len(got.Warnings) > 0 {
				warned.flagged++
				t.Logf("%s %d of %d: %.110q", name, i, len(months), got.Warnings)
			}
		}
	}
	if t.Log(warned); 20*warned.flagged > warned.of {
		t.Error("too many deliveries have a warning")
	}
}
