package ingest_test

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/pollute"
	"github.com/assaydb/assay/storage/errs"
)

// numbered formats n lines with the numbers that begin at from.
func numbered(from, n int, format string) string {
	var b strings.Builder
	for i := range n {
		fmt.Fprintf(&b, format+"\n", from+i)
	}
	return b.String()
}

// layouts lists files with their tables, as "names / first row / last row / number of rows", and the option that a
// warning must name. A file without one must load without warnings.
var layouts = []struct{ name, in, options, want, warning string }{
	{
		"decimal commas", "Nr;Na;Cl\n" + numbered(1, 400, "%d;140,5;99,1"), "",
		"Nr|Na|Cl / 1|140.5|99.1 / 400|140.5|99.1 / 400", "decimal=,",
	},
	{
		"commas in names", "doc\troom\n" + numbered(1, 300, "Roth, Jan\tR%d"), "",
		"doc|room / Roth, Jan|R1 / Roth, Jan|R300 / 300", "",
	},
	{
		"parts of a cell", "n,atc\n" + numbered(1, 90, "%d,A10;B01;C07;N02"), "",
		"n|atc / 1|A10;B01;C07;N02 / 90|A10;B01;C07;N02 / 90", "",
	},
	{"two delimiters fit", "a;b,c\nd;e,f\ng;h,i\n", "", "a;b|c / d;e|f / g;h|i / 2", "delimiter=;"},
	{"one column of decimals", "ph\n7,35\n7\n7,41\n", "", "ph / 7.35 / 7.41 / 3", "delimiter=,"},
	{"one column of names", "doc\nRoth, Jan\nLang, Ute\n", "", "doc / Roth, Jan / Lang, Ute / 2", "delimiter=,"},
	{"quotes join records", "n,item\n1,\"Cap\n2,Rack\n3,Tip 2\"\n", "", `n|item / 1|"Cap / 3|Tip 2" / 3`, `quote="`},
	{"quote declared", "n,item\n1,\"Cap\n2,Tip\"\n3,x\n", `quote="`, "n|item / 1|Cap\n2,Tip / 3|x / 2", ""},
	{
		"ditto marks", "n,site,doc\n1,Ulm,Roth\n2,\",\"\n3,\",Lang\n", "",
		`n|site|doc / 1|Ulm|Roth / 3|"|Lang / 3`, `quote="`,
	},
	{
		"quoted cells that end like ditto marks", "k,t,u\n\"x\",\",y\n,\",\"z\"\n", "",
		"k|t|u / x|,y\n,|z / x|,y\n,|z / 1", "quote=none",
	},
	{
		"a short cell whose middle line fits", "who,note,test\nP1,\"see\nP2,old,K\nend\",GLU\nP4,b,K\n", "",
		"who|note|test / P1|see\nP2,old,K\nend|GLU / P4|b|K / 2", "quote=none",
	},
	{
		"quoted cells like ditto marks below a repeated header", "k,t,u\nk,t,u\n\",x\",\"y\nz,\",\"w\"\n", "",
		"k|t|u / ,x|y\nz,|w / ,x|y\nz,|w / 1", "quote=none",
	},
	{
		"quoted words", "n\titem\n1\t\"Red\" cap\n2\t\"Blue\" cap\n", "",
		`n|item / 1|"Red" cap / 2|"Blue" cap / 2`, `quote="`,
	},
	{"an address", "n,to\n1,\"Ring 5\nGraz, AT\"\n2,x\n", "", "n|to / 1|Ring 5\nGraz, AT / 2|x / 2", ""},
	{"records in a cell", "n,t\n1,\"a\n2,b\"\n3,\"c,d\"\n", "", "n|t / 1|a\n2,b / 3|c,d / 2", "quote=none"},
	{"spaces before quotes", "\"n\"; \"t\"\n1; \"a; b\"\n2; c\n", "", "n|t / 1|a; b / 2|c / 2", ""},
	{"spaces around one quote", "n,t\n1,a\n2, \"b,c\" \n", "", "n|t / 1|a / 2|b,c / 2", "trim=0"},
	{"spaces declared data", "n, t\n1, a\n2, \"b\"\n", "trim=0", `n|t / 1| a / 2| "b" / 2`, ""},
	{"title over two columns", "Stock,\nitem,n\ncap,4\ntip,5\n", "", "item|n / cap|4 / tip|5 / 2", "skip=0"},
	{
		"note as wide as the table", "Site 4, east, final\nk,a,b\nx,1,2\ny,3,4\n", "",
		"k|a|b / x|1|2 / y|3|4 / 2", "skip=0",
	},
	{"comment over text", "# site 4, east\nk,v\nx,p\ny,q\n", "", "k|v / x|p / y|q / 2", "skip=0"},
	{"many notes", numbered(1, 300, "# note %d") + "k;v\nx;1\ny;2\n", "", "k|v / x|1 / y|2 / 2", "skip=0"},
	{"metadata", "Site,Ulm\nRun,12\nUser,roth\n\nk,a,b\nx,1,2\ny,3,4\n", "", "k|a|b / x|1|2 / y|3|4 / 2", "skip=0"},
	{
		"column groups", ",serum,,urine,\nn,a,b,c,d\n1,2,3,4,5\n", "",
		"n|serum_a|serum_b|urine_c|urine_d / 1|2|3|4|5 / 1|2|3|4|5 / 1", "header_join=1",
	},
	{
		"units", "who,ldl,bp\n,mmol/l,mmHg\nx,3,120\ny,4,130\n", "",
		"who|ldl|bp / x|3|120 / y|4|130 / 2", "header_rows=1",
	},
	{"header rows declared", "k,v\nkey,text\nx,p\ny,q\n", "header_rows=2", "k|v / x|p / y|q / 2", ""},
	{
		"logger",
		"TOA5,Fridge,CR300,4711,Std.10\nDAY,RECORD,T\nTS,RN,Deg C\n,,Avg\n2025-05-01,0,4.5\n2025-05-02,1,4.7\n", "",
		"DAY|RECORD|T / 2025-05-01|0|4.5 / 2025-05-02|1|4.7 / 2", "header_rows=1",
	},
	{
		"sqlcmd", "k    ,n  \n-----,---\nab   ,  1\nc    , 22\n\n(2 rows affected)\n", "",
		"k|n / ab|1 / c|22 / 2", "header_rows=1",
	},
	{
		"odd first record", "who,k\nS1,clotted\n" + numbered(2, 9, "S%d,4"), "",
		"who|k|k__text / S1|NULL|clotted / S10|4|NULL / 10", "k__text",
	},
	{"repeated header", "k,n\nx,1\n\ufeffk,n\n\"K\",\"N\"\ny,2\n", "", "k|n / x|1 / y|2 / 2", "filler=keep"},
	{
		"totals", "k,n\nx,1\ny,2\nSum,3\nMean,1.5\n" + strings.Repeat(",\n", 30), "",
		"k|n / x|1 / y|2 / 2", "filler=keep",
	},
	{"declared trailer with filler", "k,n\nx,1\ny,2\n,\nall,3\n", "trailer=2", "k|n / x|1 / y|2 / 2", ""},
	{"total with a unit", "k,n,u\nS1,1,g\nS2,2,g\nTotal,3,g\n", "", "k|n|u / S1|1|g / S2|2|g / 2", ""},
	{"total without a label", "k,n\nx,1\ny,2\n,3\n", "", "k|n / x|1 / NULL|3 / 3", "trailer=1"},
	{"dashes for units", "k,n\n,-\nx,1\ny,2\n", "", "k|n / x|1 / y|2 / 2", "header_rows=1"},
	{"title in two cells", "Lab list,May 2025\nsample,age\nS1,1\n", "", "sample|age / S1|1 / S1|1 / 1", "skip=0"},
	{"gap below the header", "k,n\n\nw,pos/neg\nx,1\ny,2\n", "", "k|n|n__text / w|NULL|pos/neg / y|2|NULL / 3", "n__"},
	{
		"overlong records", "a,b,c\n1,2,3\n4,5,6\n" + numbered(1, 2, "%d,2,3,4,5,6,7"), "",
		"a|b|c / 1|2|3 / 4|5|6 / 2", "more cells",
	},
	{"subtotal", "k,n\nx,1\nSubtotal,1\ny,2\n", "", "k|n / x|1 / y|2 / 3", "trailer="},
	{"a patient named Max", "k,n\nIda,1\nMax,2\n", "", "k|n / Ida|1 / Max|2 / 2", ""},
	{"an analyte named Total", "k,n\nUrea,1\nTotal protein,2\n", "", "k|n / Urea|1 / Total protein|2 / 2", ""},
	{"row names", "a\tb\nTP53\t1.5\t2\nKRAS\t2.5\t3\n", "", "col_1|a|b / TP53|1.5|2 / KRAS|2.5|3 / 2", "row_names=0"},
	{
		"row names and an empty column", "who,age,note\n1,x,40,\n2,y,50,\n", "",
		"col_1|who|age|note / 1|x|40|NULL / 2|y|50|NULL / 2", "row_names=0",
	},
	{"delimiter after records", "id,who\n1,x,\n2,y, \n", "", "id|who / 1|x / 2|y / 2", "row_names=1"},
	{"delimiter after header", "id,who,\n1,x\n2,y\n", "", "id|who / 1|x / 2|y / 2", "ragged=0"},
	{"delimiter within header", "id,,who\n1,x\n2,y\n", "", "id|who / 1|x / 2|y / 2", "ragged=0"},
	{"short records", "k,n,a,b\nx,1\ny,2,p,q\nz,3,r\n", "", "k|n|a|b / x|1|NULL|NULL / z|3|r|NULL / 3", "ragged=0"},
	{"only keys", "n;note\n1\n2\n3;late\n4\n5\n", "", "n|note / 1|NULL / 5|NULL / 5", "ragged=0"},
	{
		"lost delimiter", "k,n,u,b\nx,1,g\ny,2,g\nw,2,g\nv,2,g\nz3,g\n", "",
		"k|n|u|b / x|1|g|NULL / v|2|g|NULL / 4", "ragged=1",
	},
	{"one short record declared", "k,n,a\nx,1,p\ny,2\n", "ragged=1", "k|n|a / x|1|p / y|2|NULL / 2", "ragged=0"},
	{"blank lines and Ctrl-Z", "k,n\nx,1\n \t\u00a0\ny,\"2\"\x1a", "", "k|n / x|1 / y|2 / 2", ""},
	{"rows of NULL declared", "k,n\nx,1\n,\n", "filler=keep", "k|n / x|1 / NULL|NULL / 2", ""},
	{"years", "site,2019,2020\nx,7,8\ny,9,1\n", "", "site|2019|2020 / x|7|8 / y|9|1 / 2", "header=0"},
	{"months", "site,2025-01,2025-02\nx,7,8\n", "", "site|2025-01|2025-02 / x|7|8 / x|7|8 / 1", "header=0"},
	{
		"years as data", "x,2019,2020\ny,1999,2004\n", "",
		"col_1|col_2|col_3 / x|2019|2020 / y|1999|2004 / 2", "header=1",
	},
	{"total proven by its sum", "k;n\nx;1,5\ny;20\nz;3\n;24,5\n", "", "k|n / x|1.5 / z|3.0 / 3", "decimal=,"},
	{"sum below keys", "k,n\nS1,5\nS2,20\nS3,3\nAll,28\n", "", "k|n / S1|5 / S3|3 / 3", ""},
	{"sum below names", "k,n\nx,5\ny,20\nz,3\nHouse,28\n", "", "k|n / x|5 / House|28 / 4", "trailer=1"},
	{"a patient named Sum", "k,n\nIda,50\nJan,70\nSum,55\n", "", "k|n / Ida|50 / Sum|55 / 3", "trailer="},
	{"an analyte among codes", "k,n\nB12,1\nFT3,4\nTotal IgE,2\n", "", "k|n / B12|1 / Total IgE|2 / 3", ""},
	{
		"several statistics", "k,u,n\n" + numbered(1, 20, "%d,g,4") + "Mean,,4\nSEM,,0\nN,,20\n", "",
		"k|u|n / 1|g|4 / 20|g|4 / 20", "",
	},
	{"statistics of a short table", "k,u,n\n1,g,4\n2,g,6\nMean,,5\nStd Dev,,1\n", "", "k|u|n / 1|g|4 / 2|g|6 / 2", ""},
	{"legend", "k,n,m\n1,2,3\n4,5,6\n\nH = high, L = low\nInternal\n", "", "k|n|m / 1|2|3 / 4|5|6 / 2", ""},
	{"control record", "k|n|m\n1|2|3\n4|5|6\nTRL|2\n", "", "k|n|m / 1|2|3 / 4|5|6 / 2", ""},
	{"end of COPY", "k\tn\nx\t1\ny\t2\n\\.\n", "", "k|n / x|1 / y|2 / 2", ""},
	{"spool", "SQL> select k,n from t;\nk,n\nx,1\ny,2\nSQL> spool off\n", "", "k|n / x|1 / y|2 / 2", "skip=0"},
	{"short dashes", "k,hb\n-,--\nx,1\ny,2\n", "", "k|hb / x|1 / y|2 / 2", "header_rows=1"},
	{"one column of sqlcmd", "who\n---\nx\ny\n\n(2 rows affected)\n", "", "who / x / y / 2", "header_rows=1"},
	{"one column of psql", "who\nx\n\n(2 rows)\n", "", "who / x / NULL / 2", ""},
	{"title over one column", "Sodium in May\n\nlevel\n140\n138\n", "", "level / 140 / 138 / 2", "skip=0"},
	{"one column of HL7", "doc\nRoth^Jan\nLang^Ute\n", "", "doc / Roth^Jan / Lang^Ute / 2", "delimiter=^"},
	{"one column of lists", "atc\nA10;B01\nC07;N02\n", "", "atc / A10;B01 / C07;N02 / 2", "delimiter=;"},
	{"remark in brackets", "k,n\nw,(clotted)\nx,1\ny,2\n", "", "k|n|n__text / w|NULL|(clotted) / y|2|NULL / 3", "n__"},
	{"not done", "k,n\nw,n/d\nx,1\ny,2\n", "", "k|n|n__text / w|NULL|n/d / y|2|NULL / 3", "n__"},
	{"minutes as names", "sample,0,30\nS1,5,9\nS2,4,8\n", "", "sample|0|30 / S1|5|9 / S2|4|8 / 2", "header=0"},
	{
		"write.table", "\"k\" \"n\"\n\"1\" \"a b\" 4\n\"2\" \"c\" 5\n", "",
		"col_1|k|n / 1|a b|4 / 2|c|5 / 2", "row_names=0",
	},
	{"truncated among short records", "k,n,a\nx,11\ny,22\nz,3", "", "k|n|a / x|11|NULL / z|3|NULL / 3", "truncated"},
	{"Oracle date", "k,d\n1,17-MAY-24\n", "", "k|d / 1|17-MAY-24 / 1|17-MAY-24 / 1", "two-digit years"},
	{
		"Oracle time", "d\n17-MAY-2024 02.30.00.000000 PM\n", "",
		"d / 2024-05-17T14:30:00Z / 2024-05-17T14:30:00Z / 1", "date_format",
	},
	{"count below statistics", "k,u,n\n1,g,4\n2,g,6\nMean,,5\nStdev,,1\nN,,2\n", "", "k|u|n / 1|g|4 / 2|g|6 / 2", ""},
	{"grades", "a,b\n+++,---\n+,-\n", "", "a|b / +++|--- / +|- / 2", ""},
	{"doses in a note", "n,t\n470,\"give\n1,5 ml\"\n471,x\n", "", "n|t / 470|give\n1,5 ml / 471|x / 2", "quote=none"},
	{"spaces", "k n\nx 1\ny 2\n", "", "k n / x 1 / y 2 / 2", `delimiter=" "`},
	{"spaces declared", "k n\nx 1\ny 2\n", "delimiter= ", "k|n / x|1 / y|2 / 2", ""},
	{"text without a header", "S1,neg\nS2,pos\nS3,neg\n", "", "S1|neg / S2|pos / S3|neg / 2", "header=0"},
}

func TestTableWithinFile(t *testing.T) {
	for _, c := range layouts {
		t.Run(c.name, func(t *testing.T) {
			name, value, _ := strings.Cut(c.options, "=")
			got, err := readInMemory(t.Context(), []byte(c.in), map[string]string{name: value})
			if err != nil || len(got.rows) == 0 {
				t.Fatalf("%+v, %v", got, err)
			}

			n := len(got.rows)
			table := fmt.Sprintf("%s / %s / %s / %d", strings.Join(got.names, "|"), got.rows[0], got.rows[n-1], n)
			if table = strings.ReplaceAll(table, pollute.CellSeparator, "|"); table != c.want {
				t.Errorf("got %q, want %q", table, c.want)
			}
			all := strings.Join(got.messages, "\n")
			if !strings.Contains(all, c.warning) || c.warning == "" && all != "" {
				t.Errorf("warnings %q, want %q", all, c.warning)
			}
		})
	}
}

// Only the absence of something, such as quotes or invalid UTF-8, has no line to show for it.
func TestSniffCitesLines(t *testing.T) {
	for _, c := range layouts {
		sniffed, err := ingest.Sniff(t.Context(), strings.NewReader(c.in), ingest.Options{})
		if err != nil {
			t.Fatal(c.name, err)
		}
		for _, e := range sniffed.Evidence {
			if e.Line == 0 && e.What != "encoding" && !strings.HasPrefix(e.Why, "no field") {
				t.Errorf("%s: no line for %+v", c.name, e)
			}
		}
	}
}

// Irregular lines far beyond the head are treated alike, whether a load streams or speculates.
func TestLateEvidence(t *testing.T) {
	const plainRows = 4000
	filler := strings.Repeat("x", 100)
	text := "Ward list\nn,item,qty,note\n" + numbered(0, 3*plainRows, "%d,"+filler+",1.5,ok")
	accepted, wantWarnings := int64(3*plainRows), [][2]string{{"line 2:", "skip=0"}}
	for _, part := range []struct {
		lines, option string
		rows          int64
	}{
		{"-1,\"Cap,1.5,ok\n" + numbered(0, 2000, "%d,rack,1.5,ok") + "-2,Tip 2\",1.5,ok\n", `quote="`, 2002},
		{"Ward list\nn,item,qty,note\n", "filler=keep", 0},
		{strings.Repeat(",,,\n", 50_000), "filler=keep", 0},
		{"-3, \"a, b\",1.5,ok\n", "trim=0", 1},
		{"7;tip;1.5;ok\n", "delimiter=", 0},
		{"8,\"a \\\"b\\\"\",1.5,ok\n", `escape=\`, 0},
		{numbered(0, 16, "-4%d,tip,2.5"), "ragged=0", 16},
	} {
		line := fmt.Sprintf("line %d:", 1+strings.Count(text, "\n"))
		wantWarnings = append(wantWarnings, [2]string{line, part.option})
		text += part.lines + numbered(0, 2*plainRows, "%d,"+filler+",1.5,ok")
		accepted += part.rows + 2*plainRows
	}
	text += "Total,,99,\n\x1a"

	for _, mode := range []string{"declared", "inferred"} {
		t.Run(mode, func(t *testing.T) {
			r := newRig(t, 0)
			if strings.HasPrefix(mode, "declared") {
				r.create("t", []string{"n BIGINT", "item VARCHAR", "qty DECIMAL(18,1)", "note VARCHAR"}, nil, nil)
			}

			got := r.mustLoad("t", text)
			if got.Accepted != accepted || got.Rejected != 2 || got.Trailer != 1 || got.Blank != 50_000 {
				t.Errorf("%d accepted (want %d), %d rejected, trailer %d, %d blank",
					got.Accepted, accepted, got.Rejected, got.Trailer, got.Blank)
			}
			for _, want := range wantWarnings {
				if !slices.ContainsFunc(remarks(got), func(w string) bool {
					return strings.HasPrefix(w, want[0]) && strings.Contains(w, want[1])
				}) {
					t.Errorf("no warning %q in %q", want, got.Warnings)
				}
			}
			stored := r.rows("t")
			for _, want := range []string{`-1|"Cap|1.5|ok`, `-2|Tip 2"|1.5|ok`, "-3|a, b|1.5|ok", "-415|tip|2.5|NULL"} {
				cells := strings.Split(want, "|")
				if !slices.ContainsFunc(stored, func(row []string) bool { return slices.Equal(row, cells) }) {
					t.Errorf("no row %s", want)
				}
			}
		})
	}
}

func TestLayoutRefusalsNameTheCause(t *testing.T) {
	r := newRig(t, 0)
	for in, want := range map[string]string{
		"n,na,cl\n" + numbered(0, 100_000, "%d,140,100") + "n,cl,na\n1,100,140\n": "line 100002 is a second header",

		"id,ph\n1,7,35\n2,7,41\n3,7,38\n": "quote cells that contain the delimiter",
	} {
		if _, err := r.load("t", in); errs.As(err) == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// A retype reloads the rejected lines, which must be read in the layout of their file.
func TestRejectsKeepTheirLayout(t *testing.T) {
	for name, in := range map[string]string{
		"row names": "\"k\",\"n\",\"note\"\n\"1\",\"x\",1,\n\"2\",\"y\",2.5,\n\"3\",\"z\",3,\n",
		"short":     "k,n,note\n,mg,\nx,1\ny,2.5\nz,3\n",
		"spaced":    "k, n, note,\nx, 1, ,\ny, 2.5, ,\nz, 3, ,\n",
	} {
		r := newRig(t, 0)
		r.create("t", []string{"k VARCHAR", "n BIGINT", "note VARCHAR"}, nil, nil)
		r.mustLoad("t", in)
		req, err := ingest.ParseRetypeRequest(url.Values{"column": {"n"}, "type": {"DECIMAL(9,1)"}}.Get)
		if err != nil {
			t.Fatal(err)
		}
		req.Table = "t"
		if _, err := r.loader.Rewriter().Retype(t.Context(), req); err != nil {
			t.Fatal(name, err)
		}
		if got := strings.Join(r.sorted("t"), " "); got != `["x" "1.0" "NULL"] ["y" "2.5" "NULL"] ["z" "3.0" "NULL"]` {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func TestDeclaredQuoteReadsAFileAgain(t *testing.T) {
	r := newRig(t, 0)
	r.create("t", []string{"n VARCHAR", "site VARCHAR", "doc VARCHAR"}, nil, nil)
	const file = "n,site,doc\n1,Ulm,Roth\n2,\",Kurz\n3,\",Lang\n"
	slot := func(req *ingest.Request) { req.Source, req.Period = "H1", "2025-01" }
	quoted := opt(func(o *ingest.Options) { o.Quote = `"` })

	for _, step := range []struct {
		changes []func(*ingest.Request)
		rows    int
	}{{nil, 3}, {[]func(*ingest.Request){quoted}, 2}, {[]func(*ingest.Request){quoted}, 2}} {
		if _, err := r.load("t", file, append(step.changes, slot)...); err != nil {
			t.Fatal(err)
		}
		if rows := r.rows("t"); len(rows) != step.rows {
			t.Fatalf("got %q, want %d rows", rows, step.rows)
		}
	}
}
