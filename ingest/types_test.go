package ingest_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
)

// typeParameters applies upload parameters written as a=1&b=2, without URL escapes.
func typeParameters(t *testing.T, query string) func(*ingest.Request) {
	values := map[string]string{"max_rejects": "100%"}
	for pair := range strings.SplitSeq(query, "&") {
		name, value, _ := strings.Cut(pair, "=")
		values[name] = value
	}
	options, err := ingest.ParseOptions(func(name string) string { return values[name] })
	if err != nil {
		t.Fatal(err)
	}
	return func(q *ingest.Request) { q.Options = options }
}

// Each case loads its files as consecutive months of one source.
var typeCases = []struct {
	name, declared, parameters string
	files                      []string
	row                        string // that the table must have in the end
	says                       string // in the last receipt
	rejected                   int64
}{
	{
		name: "a list in a text column", declared: "a VARCHAR, v DECIMAL(9,3)",
		files: []string{"a,v\n\"1,2\",15.950\n"}, row: "1,2|15.950",
	},
	{
		name: "a decimal comma in a numeric column", declared: "a DECIMAL(9,1), v DECIMAL(9,3)",
		files: []string{"a,v\n\"1,2\",15.950\n\"1,3\",987\n"}, row: "1.2|15950.000", says: "proves",
	},
	{
		name: "a decimal comma in a text column beside a count", declared: "a VARCHAR, v INT",
		files: []string{"a,v\n\"1,2\",15.950\n3,7\n"}, row: "3|7", says: "thousands=.", rejected: 1,
	},
	{
		name: "a decimal comma in a text column, with semicolons", declared: "a VARCHAR, v DECIMAL(9,3)",
		files: []string{"a;v\n1,2;15.950\n"}, row: "1,2|15.950", says: "is ambiguous",
	},
	{
		name: "thousands commas by another column", declared: "a DECIMAL(9,1), v DOUBLE",
		files: []string{"a;v\n1.2;15,950\n1.3;987\n"}, row: "1.2|15950",
		says: "1,234 became 1234: if it is a fraction, declare decimals=v:,",
	},
	{
		name: "the previous month decides", files: []string{
			"d;v\n17/01/2025;4,5\n", "d;v\n;7\n", "d;v\n03/02/2025;4,125\n",
		}, row: "2025-02-03|4.125", says: "source's record",
	},
	{
		name: "the source changes its export", files: []string{
			"a;b\n17/01/2025;18/01/2025\n", "a;b\n02/17/2025;02/03/2025\n",
		}, row: "2025-02-17|2025-02-03", says: "into the period",
	},
	{
		name: "an abandoned comma is forgotten", files: []string{"k;v\na;4,5\n", "k;v\nb;4.5\n", "k;v\nc;4.125\n"},
		row: "c|4.125",
	},
	{name: "the source mixes conventions", files: []string{"a;b\n1.5;2,5\n", "a;b\n1.025;3,5\n"}, row: "1.025|3.5"},
	{
		name: "limits appear later", files: []string{"k,v\na,4\n", "k,v\nb,<0.5\nc,pending\nd,1\n"},
		row: "b|0.5|<|NULL", says: `1 × "pending"`,
	},
	{
		name: "companions without a header", parameters: "header=0", files: []string{"a,4\nb,5\nc,>9\n", "d,≤2\n"},
		row: "d|2|<=",
	},
	{
		name: "an export with its companions", files: []string{"k,v\na,4\nb,5\nc,>9\n", "k,v,v__comparator\nd,2,<\n"},
		row: "d|2|<",
	},
	{
		name: "codes appear later", files: []string{"k,zip\na,80331\n", "k,zip\nb,04109\nc,+43\nd,0\n"}, row: "d|0",
		says: "leading zero", rejected: 2,
	},
	{name: "a plus in a signed column", files: []string{"k,be\na,-3\n", "k,be\nb,+2\n"}, row: "b|2"},
	{
		name: "truncated identifiers", files: []string{"k,id\na,310422000017\n", "k,id\nb,3.10422E+11\nc,5\n"},
		row: "c|5", says: "spreadsheet", rejected: 1,
	},
	{
		name: "declared table", declared: "d DATE, v DECIMAL(9,2), n BIGINT",
		files: []string{"d;v;n\n17.01.2025;4,5;1.234\n"}, row: "2025-01-17|4.50|1234", says: "(line 2)",
	},
	{
		name: "declared table, proof beyond the head", declared: "k VARCHAR, v DECIMAL(9,3)",
		files: []string{"k;v\n" + strings.Repeat(longKey+";1.250\n", 12_000) + strings.Repeat("z;4,5\n", 6000)},
		row:   longKey + "|1250.000",
		says:  "line 12002",
	},
	{
		name: "declared table without a companion", declared: "k VARCHAR, v DOUBLE",
		files: []string{"k,v\na,<1\nb,2\n"}, row: "b|2", says: "__comparator", rejected: 1,
	},
	{
		name: "declared companion", declared: "v DOUBLE, v__comparator VARCHAR, k VARCHAR",
		files: []string{"k,v\na,<1\n"}, row: "1|<|a",
	},
	{
		name: "time zone", parameters: "tz=Europe/Vienna",
		files: []string{"a,b\n2025-07-01 00:30:00,2025-07-01 00:30:00Z\n2025-03-30 02:30:00,\n"},
		row:   "2025-06-30T22:30:00Z|2025-07-01T00:30:00Z", says: "skips", rejected: 1,
	},
	{
		name: "formats per column", parameters: "date_formats=a:%d/%m/%y|b:%m/%d/%Y %H:%i",
		files: []string{"a,b,c\n01/02/99,01/02/2025 10:30,2025-01-05\n"},
		row:   "1999-02-01|2025-01-02T10:30:00Z|2025-01-05", says: "two-digit",
	},
	{
		name: "formats per key", parameters: "date_formats=a:%Y%m%d",
		files: []string{`{"a":"20250102","b":1.234,"c":"4,5","d":1e3}`}, row: "2025-01-02|1.234|4.5|1000",
	},
	{
		name: "month names", parameters: "date_format=%d %M %Y", files: []string{"k,d\na,3 March 2025\n"},
		row: "a|2025-03-03",
	},
	{
		name: "everything quoted", parameters: "null=NA",
		files: []string{`"a","b","c"` + "\n" + `"1","x","y"` + "\n" + `"NA","NA",""`}, row: "NULL|NULL|NULL",
	},
	{name: "sodium in quotes", parameters: "null=NA", files: []string{"test,v\n\"NA\",140\n\"K\",NA\n"}, row: "NA|140"},
	{name: "spreadsheet marks", files: []string{"id,n\n=\"00123\",1\n"}, row: "00123|1", says: "spreadsheet marks"},
	{name: "text keeps the marks", parameters: "types=text", files: []string{"id,n\n'007,1\n"}, row: "'007|1"},
}

var longKey = strings.Repeat("k", 100)

func TestTypesAndConventions(t *testing.T) {
	for _, c := range typeCases {
		t.Run(c.name, func(t *testing.T) {
			r := newRig(t, 0)
			if c.declared != "" {
				r.create("t", strings.Split(c.declared, ", "), nil, nil)
			}

			var receipt *ingest.Receipt
			for i, file := range c.files {
				receipt = r.approved(r.mustLoad("t", file, typeParameters(t, c.parameters),
					slot("H1", fmt.Sprintf("2025-%02d", i+1))))
			}

			rows := r.rows("t")
			if !slices.ContainsFunc(rows, func(row []string) bool { return strings.Join(row, "|") == c.row }) {
				t.Errorf("rows %q lack %s", rows[:min(len(rows), 5)], c.row)
			}
			if said := fmt.Sprint(remarks(receipt), receipt.Problems); receipt.Rejected != c.rejected ||
				!strings.Contains(said, c.says) {
				t.Errorf("%d rejected, and the receipt says %s", receipt.Rejected, said)
			}
		})
	}
}

// The advice of the warning also holds for the next delivery.
func TestDeclaredPointEndsGuessedThousands(t *testing.T) {
	r := newRig(t, 0)
	r.create("t", []string{"a DECIMAL(9,1)", "v DECIMAL(9,3)"}, nil, nil)
	const file = "a,v\n\"1,2\",15.950\n3,12\n"
	const advice = "1.234 became 1234: if it is a fraction, declare decimals=v:."
	if said := fmt.Sprint(r.mustLoad("t", file, slot("H1", "2025-01")).Warnings); !strings.Contains(said, advice) {
		t.Errorf("the receipt says %s", said)
	}

	r.mustLoad("t", file, slot("H1", "2025-01"), typeParameters(t, "decimals=v:."))
	r.mustLoad("t", "a,v\n\"3,4\",7.125\n", slot("H1", "2025-02"))
	rows := r.rows("t")
	slices.SortFunc(rows, slices.Compare)
	if got := fmt.Sprint(rows); got != "[[1.2 15.950] [3.0 12.000] [3.4 7.125]]" {
		t.Errorf("rows %s", got)
	}
}

func TestOtherSourcesProveNothing(t *testing.T) {
	r := newRig(t, 0)
	r.mustLoad("t", "k,d\na,17/01/2025\n", slot("H1", "2025-01"))
	if receipt := r.mustLoad("t", "k,d\nb,03/02/2025\nc,\n", slot("H2", "2025-02"), lenient); receipt.Rejected != 1 {
		t.Errorf("an ambiguous date was read by another source's convention: %q", receipt.Warnings)
	}
}

func TestOddCellsAndLateConventions(t *testing.T) {
	r := rand.New(rand.NewPCG(7, 1))
	var b strings.Builder
	b.WriteString("taken;born;crp;count\n")
	for i := range 12_000 {
		crp, day := fmt.Sprintf("%d,%d", r.IntN(90), r.IntN(10)), 1+r.IntN(12)
		if r.IntN(20) == 0 {
			crp = []string{"<0,5", "pending", "clotted", "NA"}[r.IntN(4)]
		}
		if i >= 11_000 {
			day = 25
		}
		count := strings.TrimPrefix(fmt.Sprintf("%d.%d", i%9, 100+i%900), "0.")
		fmt.Fprintf(&b, "%02d/03/2025 10:%02d;%d0304;%s;%s\n", day, i%60, 1930+i%70, crp, count)
	}

	options := typeParameters(t, "tz=Europe/Vienna&date_formats=born:%Y%m%d")
	rig := newRig(t, 0)
	rig.mustLoad("t", b.String(), options)
	const want = "taken TIMESTAMP, born DATE, crp DECIMAL(18,1), count BIGINT, crp__comparator VARCHAR, " +
		"crp__text VARCHAR"
	if got := rig.table("t"); got != want {
		t.Errorf("table %s", got)
	}
}

func TestResendIsDuplicateAlthoughHistoryChanged(t *testing.T) {
	const file = "k;v\na;1.250\n"
	r := newRig(t, 0)
	r.mustLoad("t", file, slot("H1", "2025-01"))
	r.mustLoad("t", "k;v\nb;4,5\n", slot("H1", "2025-02"))
	for _, parameters := range []string{"", "header=true&delimiter=;"} {
		if !r.mustLoad("t", file, typeParameters(t, parameters), slot("H1", "2025-01")).Duplicate {
			t.Errorf("not a duplicate with %q", parameters)
		}
	}
}

func TestFirstFileDoesNotNarrowDeclaredTypes(t *testing.T) {
	const columns = "v DECIMAL(12,3), at TIMESTAMP, x DOUBLE"
	r := newRig(t, 0)
	r.create("t", strings.Split(columns, ", "), nil, nil)
	r.policy("t", "refuse", "yes")
	r.mustLoad("t", "v,at,x\n1.25,2025-01-02,3\n")
	if got := r.table("t"); got != columns {
		t.Errorf("table %s", got)
	}
}
