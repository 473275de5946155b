package ingest_test

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"html"
	"io"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/parquet-go/parquet-go"
)

// BenchmarkFormats loads the same lab results, 8 MiB as CSV, into a new table from each format.
func BenchmarkFormats(b *testing.B) {
	text := string(must(io.ReadAll(newLabLines(8 << 20))))
	records := must(csv.NewReader(strings.NewReader(text)).ReadAll())
	for _, format := range []struct {
		name  string
		write func(header []string, rows [][]string) string
	}{
		{"csv", func([]string, [][]string) string { return text }},
		{"jsonl", labJSONLines},
		{"fhir", labObservations},
		{"parquet", labParquet},
		{"xlsx", labWorkbook},
	} {
		b.Run(format.name, func(b *testing.B) {
			file, rows := format.write(records[0], records[1:]), len(records)-1
			b.ReportAllocs()
			cpu := 0.0
			for b.Loop() {
				r := newRig(b, 0)
				before := cpuSeconds()
				rec, err := r.send("labs", file, map[string]string{"fhir": "preset=fhir"}[format.name])
				cpu += cpuSeconds() - before
				if err != nil || rec.Accepted != int64(rows) {
					b.Fatalf("%+v: %v", rec, err)
				}
			}
			b.ReportMetric(cpu*1e9/float64(b.N*rows), "cpu-ns/row")
		})
	}
}

func labJSONLines(header []string, rows [][]string) string {
	var out []byte
	for _, row := range rows {
		separator := '{'
		for i, cell := range row {
			if _, err := strconv.ParseFloat(cell, 64); err != nil && cell != "" {
				cell = strconv.Quote(cell)
			}
			out = fmt.Appendf(out, `%c"%s":%s`, separator, header[i], cmp.Or(cell, "null"))
			separator = ','
		}
		out = append(out, "}\n"...)
	}
	return string(out)
}

func labObservations(_ []string, rows [][]string) string {
	const unit = `"unit":"mmol/L","system":"http://unitsofmeasure.org","code":"mmol/L"`
	var out []byte
	for i, row := range rows {
		out = fmt.Appendf(out, `{"resourceType":"Observation","id":"r%d","status":"final","category":[{"coding":[{`+
			`"system":"http://terminology.hl7.org/CodeSystem/observation-category","code":"laboratory"}]}],`+
			`"code":{"coding":[{"system":"http://loinc.org","code":"%s","display":"%s"}],"text":"%[3]s"},`+
			`"subject":{"reference":"Patient/%s"},"effectiveDateTime":"%s","issued":"%s",`+
			`"valueQuantity":{"value":%s,`+unit+`},`+
			`"referenceRange":[{"low":{"value":%s,`+unit+`},"high":{"value":%s,`+unit+"}}]}\n",
			i, row[2], row[3], row[1], row[5], row[6], row[7], row[9], row[10])
	}
	return string(out)
}

func labParquet(_ []string, rows [][]string) string {
	type result struct {
		Hospital  string    `parquet:"hospital_id,dict"`
		Patient   string    `parquet:"patient_id"`
		Code      string    `parquet:"test_code,dict"`
		Name      string    `parquet:"test_name,dict"`
		Specimen  string    `parquet:"specimen,dict"`
		Collected time.Time `parquet:"collected_at,timestamp(microsecond)"`
		Resulted  time.Time `parquet:"resulted_at,timestamp(microsecond)"`
		Value     float64   `parquet:"value"`
		Unit      string    `parquet:"unit,dict"`
		Low       float64   `parquet:"ref_low,dict"`
		High      float64   `parquet:"ref_high,dict"`
		Flag      string    `parquet:"abnormal_flag,dict,optional"`
		Age       int64     `parquet:"age,dict"`
		Sex       string    `parquet:"sex,dict"`
		Status    string    `parquet:"status,dict"`
		Comment   string    `parquet:"comment,dict,optional"`
	}
	number := func(cell string) float64 { return must(strconv.ParseFloat(cell, 64)) }
	var results []result
	for _, r := range rows {
		results = append(results, result{
			r[0], r[1], r[2], r[3], r[4], must(time.Parse(time.RFC3339, r[5])), must(time.Parse(time.RFC3339, r[6])),
			number(r[7]), r[8], number(r[9]), number(r[10]), r[11], int64(number(r[12])), r[13], r[14], r[15],
		})
	}
	var out strings.Builder
	must(0, parquet.Write(&out, results, parquet.Compression(&parquet.Snappy)))
	return out.String()
}

// labWorkbook stores cells as Excel does: with references, shared strings, and times as serial numbers.
func labWorkbook(header []string, rows [][]string) string {
	var sheet, table []byte
	shared := map[string]int{}
	for i, row := range append([][]string{header}, rows...) {
		sheet = fmt.Appendf(sheet, `<row r="%d" spans="1:16" x14ac:dyDescent="0.25">`, i+1)
		for j, cell := range row {
			var attributes string
			if cell == "" {
				continue
			} else if at, err := time.Parse(time.RFC3339, cell); err == nil {
				attributes, cell = ` s="1"`, fmt.Sprint(25569+float64(at.Unix())/86400)
			} else if _, err := strconv.ParseFloat(cell, 64); err != nil {
				if _, known := shared[cell]; !known {
					shared[cell] = len(shared)
					table = fmt.Appendf(table, "<si><t>%s</t></si>", html.EscapeString(cell))
				}
				attributes, cell = ` t="s"`, strconv.Itoa(shared[cell])
			}
			sheet = fmt.Appendf(sheet, `<c r="%c%d"%s><v>%s</v></c>`, 'A'+j, i+1, attributes, cell)
		}
		sheet = append(sheet, "</row>"...)
	}
	return packed(
		"_rels/.rels", `<R><Relationship Type="officeDocument" Target="book"/></R>`,
		"_rels/book.rels", `<R><Relationship Type="styles" Target="styles"/><Relationship Id="1" Target="sheet"/>`+
			`<Relationship Type="sharedStrings" Target="strings"/></R>`,
		"book", `<w><sheet name="Lab" id="1"/></w>`,
		"styles", `<s><cellXfs><xf/><xf numFmtId="22"/></cellXfs></s>`,
		"strings", "<sst>"+string(table)+"</sst>",
		"sheet", "<worksheet><sheetData>"+string(sheet)+"</sheetData></worksheet>")
}
