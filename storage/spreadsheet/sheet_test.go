package spreadsheet_test

import (
	"archive/zip"
	"bytes"
	"encoding/csv"
	"fmt"
	"html"
	"io"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/spreadsheet"
)

type parts map[string]string

func (p parts) Open(name string) (io.ReadCloser, error) {
	return io.NopCloser(strings.NewReader(p[name])), nil
}

// book returns a workbook whose style 1 has a format code, and whose style 2 is the built-in date.
func book(properties, format, rows string) parts {
	return parts{
		"_rels/.rels": `<R><Relationship Type="x/officeDocument" Target="/xl/book"/></R>`,
		"xl/_rels/book.rels": `<R><Relationship Id="a" Target="a"/><Relationship Id="b" Target="/xl/b"/>
			<Relationship Type="x/styles" Target="styles"/><Relationship Type="x/sharedStrings" Target="sst"/></R>`,
		"xl/book": `<w>` + properties + `<sheet name="Lists" state="hidden" r:id="b"/><sheet name="Lab" r:id="a"/></w>`,
		"xl/styles": `<s><numFmt numFmtId="164" formatCode="` + html.EscapeString(format) + `"/>
			<cellStyleXfs><xf/></cellStyleXfs><cellXfs><xf/><xf numFmtId="164"/><xf numFmtId="14"/></cellXfs></s>`,
		"xl/sst": `<sst><si><r><t>Na</t></r><r><t>_x002B_</t></r><rPh><t>x</t></rPh></si><si><t>&lt;0,5</t></si></sst>`,
		"xl/a":   sheetXML(rows),
	}
}

func sheetXML(rows string) string { return "<x:w><x:sheetData>" + rows + "</x:sheetData></x:w>" }

func read(a spreadsheet.Archive, opts spreadsheet.Options) (text, warnings string, err error) {
	opts.CheckSize = func(int64) error { return nil }
	w, err := spreadsheet.Open(a, opts)
	if err != nil {
		return "", "", err
	}
	defer w.Close()
	visible, _, err := w.SheetsWithData()
	if err != nil {
		return "", "", err
	}
	s, err := w.Scan(visible[0])
	if err != nil {
		return "", "", err
	}

	decimal := "."
	if spreadsheet.UseDecimalComma(s) {
		decimal = ","
	}
	all, err := io.ReadAll(io.LimitReader(s.CSV(decimal), 16<<20))
	return strings.TrimPrefix(string(all), "\ufeff"), strings.Join(s.Warnings, "\n"), err
}

// The expected texts are part of the identity of stored deliveries.
func TestNumberFormats(t *testing.T) {
	for _, c := range [][3]string{
		{"General", "5.4000000000000004", "5.4"},
		{"General", "0.30000000000000004", "0.3"},
		{"General", "0.33333333333333331", "0.3333333333333333"},
		{"General", "1.2E-5", "0.000012"},
		{"General", "12345678901234567", "12345678901234567"},
		{`0.0 "mg/dl"`, "5.449", "5.449"},
		{`[Red]0\ \d`, "3", "3"},
		{`0 days`, "3", "3"},
		{"0.00E+00", "1500", "1500"},
		{"0.0%", "5.3999999999999999E-2", "0.054"},
		{"00000", "1067", "01067"},
		{"000", "1067", "1067"},
		{"000", "1.5", "1.5"},
		{"000", "-1", "-1"},
		{"000.00", "8.4", "008.40"},
		{`000\-00\-0000`, "12345678", "012-34-5678"},
		{`"P0"0000`, "7", "P00007"},
		{"dd.mm.yyyy;@", "45688", "2025-01-31"},
		{"mmm", "45688.5", "2025-01-31 12:00:00"},
		{"[$-409]m/d/yy h:mm AM/PM", "45688.999999999993", "2025-02-01 00:00:00"},
		{"yyyy-mm-dd hh:mm:ss.000", "45688.000005787", "2025-01-31 00:00:00.5"},
		{"d/m/y", "1", "1900-01-01"},
		{"d/m/y", "60", "1900-02-29"},
		{"d/m/y", "61", "1900-03-01"},
		{"d/m/y", "20250131", "20250131"},
		{"h:mm", "0.60416666666666663", "14:30:00"},
		{"[h]:mm", "100.5", "2412:00:00"},
	} {
		got, _, err := read(book("", c[0], `<row><c s="1"><v>`+c[1]+`</v></c></row>`), spreadsheet.Options{})
		if err != nil || got != c[2]+"\n" {
			t.Errorf("%q: got %q, %v", c, got, err)
		}
	}
}

var sheetCases = []struct{ properties, rows, want, message string }{
	{`<workbookPr date1904="true"/><x15:workbookPr/>`, `<row><c s="2"><v>44226</v></c></row>`, "2025-01-31\n", ""},
	{
		"", `<row r="2"><c r="B2" t="s"><v>0</v></c></row><row r="4"><c r="D4" t="b"><v>1</v></c><c s="1"/></row>`,
		"\nNa+,,\n\n,,true\n", "",
	},
	{"", `<row><c t="s"><v>1</v></c><c><v>1.234</v></c></row>`, `"<0,5","1,234"` + "\n", ""},
	{
		"", `<row><c><f>1+1</f><v>2</v></c><c t="str"><f>""</f><v/></c><c t="e"><v>#N/A</v></c></row>`,
		"2,,#N/A\n", "1 error value (first at C1)",
	},
	{"", `<row hidden="1"><c t="d"><v>2025-01-31T00:00:00</v></c></row>`, "2025-01-31\n", "1 hidden"},
	{"", `<row><c><v>1</v></c></row><mergeCell ref="A1:A2"/>`, "1\n", "1 merged range"},
	{"", `<row><c><v>2.40117123456789E+15</v></c></row>`, "2401171234567890\n", "only 15 digits"},
	{`<calcPr calcMode="manual"/>`, `<row><c><f>B1</f><v>3</v></c></row>`, "3\n", "out of date"},
	{`<calcPr fullCalcOnLoad="1"/>`, `<row><c><f>1+1</f><v>0</v></c></row>`, "", "A1 has never been calculated"},
	{"", `<row><c r="AB1"><f>1+1</f><v/></c></row>`, "", "AB1 has never been calculated"},
	{"", `<row><c r="B1"><v>1</v></c><c r="A1"><v>1</v></c></row>`, "", "out of order"},
	{"", `<row><c t="s"><v>2</v></c></row>`, "", "missing shared string"},
	{"", `<row><c r="XFD1048576"><v>1</v></c></row>`, "", "extends to XFD1048576"},
	{
		"", `<row><c><v>1</v></c><c><f si="0">SUM($A1:A1,'a b'!$C$1)</f><v>1</v></c></row>` +
			`<row><c/><c><f si="0"/><v>0</v></c></row>`, "1,1\n", "1 unused row",
	},
	{"", `<row/>`, "", "no visible sheet with data"},
}

func TestSheets(t *testing.T) {
	for _, c := range sheetCases {
		got, message, err := read(book(c.properties, "", c.rows), spreadsheet.Options{})
		if err != nil {
			message = err.Error()
		}
		if got != c.want || !strings.Contains(message, c.message) || c.message == "" && message != "" {
			t.Errorf("%s: got %q, %s", c.rows, got, message)
		}
	}
}

func TestSheetChoice(t *testing.T) {
	b := book("", "", `<row><c><v>1</v></c></row>`)
	b["xl/b"] = sheetXML(`<row><c><v>2</v></c></row>`)
	w := must(spreadsheet.Open(b, spreadsheet.Options{CheckSize: func(int64) error { return nil }}))
	defer w.Close()
	if got := fmt.Sprint(w.SheetsWithData()); got != "[Lab] [Lists] <nil>" {
		t.Error(got)
	}
	for name, want := range map[string]string{"lists": "Lists", "2": "Lab", "3": ""} {
		if s, err := w.Scan(name); (err != nil) != (want == "") || err == nil && s.Name != want {
			t.Errorf("sheet=%s: %v, %v", name, s, err)
		}
	}
}

func TestTruncatedOrOversizedSheetIsRefused(t *testing.T) {
	b := book("", "", sheetCases[1].rows)
	whole := b["xl/a"]
	for n := range len(whole) {
		b["xl/a"] = whole[:n]
		if got, _, err := read(b, spreadsheet.Options{}); err == nil {
			t.Fatalf("%d bytes were read as %q", n, got)
		}
	}

	b["xl/a"] = sheetXML("<row><c><v>" + strings.Repeat("1", 2<<20))
	if _, _, err := read(b, spreadsheet.Options{}); !errs.Is(err, errs.TooLarge) {
		t.Error(err)
	}
}

func TestSharedStringsSpillToDisk(t *testing.T) {
	var table, rows, want strings.Builder
	const count = 3000
	for i := range count {
		fmt.Fprintf(&table, "<si><t>x%0999d</t></si>", i)
		fmt.Fprintf(&rows, `<row><c t="s"><v>%d</v></c></row>`, count-1-i)
		fmt.Fprintf(&want, "x%0999d\n", count-1-i)
	}
	b, dir := book("", "", rows.String()), t.TempDir()
	b["xl/sst"] = table.String()

	got, _, err := read(b, spreadsheet.Options{TempDir: dir})
	if left, _ := os.ReadDir(dir); err != nil || got != want.String() || len(left) > 0 {
		t.Errorf("%d bytes, %d files left, %v", len(got), len(left), err)
	}
}

type zipped struct{ *zip.Reader }

func (z zipped) Open(name string) (io.ReadCloser, error) { return z.Reader.Open(name) }

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func TestRandomCellsRoundTrip(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	pieces := []string{"_x0041", "_", "\x01", "<&>", `"`, ",", "\n", "\r ", " ", "=", "ü", "🧪", "\uffff"}
	want := [][]string{{"text", "number", "time"}}
	var file bytes.Buffer
	w := must(spreadsheet.NewWriter(&file, want[0], nil, t.TempDir()))
	for range 3000 {
		var text string
		for range random.IntN(6) {
			text += pieces[random.IntN(len(pieces))]
		}
		number := fmt.Sprintf("%d.%d1", random.Int64()>>random.IntN(64)-9, random.Int32()>>random.IntN(32))
		at := time.UnixMilli(random.Int64N(2e13) - 2e12).UTC()

		w.Text(text)
		w.Decimal(number)
		w.Time(at.Format(time.RFC3339Nano))
		must(0, w.EndRow())
		want = append(want, []string{text, number, at.Format("2006-01-02 15:04:05.999Z")})
	}
	must(0, w.Close())

	text, _, err := read(zipped{must(zip.NewReader(bytes.NewReader(file.Bytes()), int64(file.Len())))}, spreadsheet.Options{})
	got := must(csv.NewReader(strings.NewReader(must(text, err))).ReadAll())
	for i := range want {
		if !slices.Equal(got[i], want[i]) {
			t.Fatalf("got %q, want %q", got[i], want[i])
		}
	}
}

func TestWriterRefusesRowBeyondLimit(t *testing.T) {
	w, rows := must(spreadsheet.NewWriter(io.Discard, nil, nil, t.TempDir())), 1
	for rows <= spreadsheet.MaxRows && w.EndRow() == nil {
		rows++
	}
	if rows != spreadsheet.MaxRows {
		t.Errorf("wrote %d rows", rows)
	}
}

func TestOnlyFormulasAreDefused(t *testing.T) {
	const want = `+;++;-;+/-;-5;"-0,5";-1e-3;=;a=b;'=1+1;'-2+3;"'-5;1+A1";'@SUM(A1);' =A1;"";x` + "\r\n'+cmd|x\n"
	var got strings.Builder
	must(0, spreadsheet.DefuseCSV(&got, strings.NewReader(strings.ReplaceAll(want, "'", "")), ";"))
	if got.String() != "\ufeff"+want {
		t.Error(got.String())
	}
}

func FuzzRead(f *testing.F) {
	for _, c := range sheetCases {
		f.Add(c.properties, `"a"000-0;[h]`, c.rows+`<row><c s="1"><v>12</v></c></row>`)
	}
	f.Fuzz(func(t *testing.T, properties, format, rows string) {
		text, _, err := read(book(properties, format, rows), spreadsheet.Options{FillMerged: len(rows)%2 == 0})
		if err != nil && errs.As(err) == nil {
			t.Fatalf("unclassified error: %v", err)
		}
		if _, err := csv.NewReader(strings.NewReader(text)).ReadAll(); err != nil {
			t.Fatalf("%q: %v", text, err)
		}
	})
}
