package server_test

import (
	"archive/zip"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"time"
)

func TestDownloadsLoadAsTheSameValues(t *testing.T) {
	s := start(t, setup{})
	texts := []string{
		`""`, "", "NA", `\N`, "=A1", "'=A1", "-x", " a ", "1.50", "007", `"a,""b"""`, "\"a\tb\r\nc\"", `C:\new`, "ü",
	}
	zones := []string{"UTC", "Europe/Vienna", "America/St_Johns"}
	for seed := range 3 {
		random := rand.New(rand.NewPCG(uint64(seed), 8))
		file := "id,note,d,f,taken,day,ok,doc\n-1,,,0.30000000000000004,,,,\n"
		for i, text := range texts {
			// Vienna repeats an hour in this night.
			at := time.Date(2025, 10, 26, 0, 10*i, 0, random.IntN(999)*[]int{1e3, 1e6, 0}[seed], time.UTC)
			file += fmt.Sprintf("%d,%s,%d.%03d,%g,%s,2025-03-%02d,%t,\"{\"\"a\"\":[%d]}\"\n", i, text,
				random.Int64()>>(20*seed), random.IntN(1000), random.NormFloat64(),
				at.Format(time.RFC3339Nano), i+1, i%2 == 0, i)
		}
		table := fmt.Sprint("t", seed)
		s.send(t, "POST", "/v1/sql", "CREATE TABLE "+table+
			" (id INT, note VARCHAR, d DECIMAL(30,3), f DOUBLE, taken TIMESTAMP, day DATE, ok BOOLEAN, doc JSON)").
			mustMatch(t, 200, "")
		load := "/v1/tables/" + table + "/load?max_rejects=0&source="
		s.send(t, "PUT", load+"first", file).mustMatch(t, 201, "")
		query := func(source, params string) string {
			return s.send(t, "POST", "/v1/sql?"+params,
				"SELECT * FROM "+table+" WHERE _source = '"+source+"' ORDER BY id").body
		}

		want := query("first", "format=csv")
		for i, format := range []string{"csv", "csv&download=x", "tsv", "tsv&download=x", "ndjson", "parquet", "xlsx"} {
			source, download := fmt.Sprint("s", i), query("first", "tz="+zones[seed]+"&format="+format)
			s.send(t, "PUT", load+source+"&tz="+zones[random.IntN(len(zones))], download).mustMatch(t, 201, "")
			if got := query(source, "format=csv"); got != want {
				t.Errorf("%s:\n%s\nwant\n%s", format, got, want)
			}
		}
	}
}

func TestDownloadIsNotReadInTheSourcesNotation(t *testing.T) {
	s := start(t, setup{})
	for _, format := range []string{"csv", "tsv", "ndjson", "parquet", "xlsx"} {
		load, query := "/v1/tables/t_"+format+"/load?source=a&period=2025-01", "SELECT * FROM t_"+format+" ORDER BY id"
		s.send(t, "PUT", load, "id;tsh\nA;4,5\nB;3,875\nC;61,75\n").mustMatch(t, 201, "")
		// In text, 4.500 could be a thousand times as much in this source's notation, so a steward confirms it.
		if r := s.send(t, "PUT", load, s.send(t, "POST", "/v1/sql?format="+format, query).body); r.status == 202 {
			id := regexp.MustCompile(`"delivery_id":"([^"]+)`).FindStringSubmatch(r.body)[1]
			s.send(t, "POST", "/v1/deliveries/"+id+"/approve", "").mustMatch(t, 200, "")
		} else {
			r.mustMatch(t, 201, "")
		}
		got := strings.Join(strings.Fields(s.send(t, "POST", "/v1/sql?format=csv", query).body), " ")
		if got != "id,tsh A,4.500 B,3.875 C,61.750" {
			t.Errorf("%s: %s", format, got)
		}
	}
}

func TestWorkbookColumnIsWrittenInOneWay(t *testing.T) {
	book := start(t, setup{}).send(t, "POST", "/v1/sql?format=xlsx&tz=Asia/Tokyo",
		"SELECT 2.5 a, 1 b, TIMESTAMP '2025-01-31 12:00:00' c "+
			"UNION ALL SELECT 3.3333333333333335, 1234567890123456, NULL").body
	z, err := zip.NewReader(strings.NewReader(book), int64(len(book)))
	if err != nil {
		t.Fatal(err)
	}
	sheet, err := fs.ReadFile(z, "xl/worksheets/sheet1.xml")
	for _, want := range []string{`"A2" t="n"`, `"A3" t="n"`, `"B2" t="inlineStr"`, `"B3" t="inlineStr"`, ">45688.5<"} {
		if !strings.Contains(string(sheet), want) {
			t.Errorf("%s is missing from %s (%v)", want, sheet, err)
		}
	}
}

func TestMappingNamesPaths(t *testing.T) {
	s := start(t, setup{})
	s.send(t, "POST", "/v1/sql", "CREATE TABLE t (code VARCHAR, v DECIMAL(5,1))").mustMatch(t, 200, "")
	s.send(t, "PUT", "/v1/tables/t/mappings/a",
		`{"columns":{"$.code.coding[0].code":"code","$.valueQuantity.value":"v"}}`,
		"Content-Type", "application/json").mustMatch(t, 200, "")
	s.send(t, "PUT", "/v1/tables/t/load?source=a",
		`{"code":{"coding":[{"code":"718-7"}]},"valueQuantity":{"value":13.2}}`).
		mustMatch(t, 201, "")
	s.send(t, "POST", "/v1/sql?format=csv", "SELECT * FROM t").mustMatch(t, 200, "718-7,13.2")
}
