package ingest_test

import (
	"cmp"
	"compress/gzip"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// hintCase is a load that gets advice, and what following it must lead to.
type hintCase struct {
	columns string   // of a declared table, after "k VARCHAR"
	earlier []string // pairs of file and parameters, loaded first
	file    string
	query   string               // default: source=A
	limits  func(*ingest.Config) // of the node, until the advice is followed
	says    string               // in the error, the warnings or the problems

	// Advice in words is followed by sending the file again, with these changes. Commands are run as they are printed.
	set    string
	mended string
	revert bool // the live delivery, first
	drop   bool // the table, first

	rows string
}

const (
	hintFile = "k,v\na,1\nb,2\n"
	hintRows = "a,1|b,2"
)

var longCell = strings.Repeat("c", 3000)

func gzipText(text string) string {
	var out strings.Builder
	z := gzip.NewWriter(&out)
	must(z.Write([]byte(text)))
	z.Close()
	return out.String()
}

// The advice about members, sheets and nested values is tested with its formats.
var hintCases = map[string]hintCase{
	// The request.
	"no slot":        {file: hintFile, query: "mode=replace", says: "name source=", set: "source=A", rows: hintRows},
	"bad limit":      {file: hintFile, query: "max_rejects=x", says: "0.1%", set: "max_rejects=0.1%", rows: hintRows},
	"bad value":      {file: hintFile, query: "header=x", says: "1 or 0", set: "header=1", rows: hintRows},
	"bad encoding":   {file: hintFile, query: "encoding=x", says: "cp850", set: "encoding=cp850", rows: hintRows},
	"unknown format": {file: hintFile, query: "format=x", says: "use csv", set: "format=csv", rows: hintRows},
	"other format":   {file: hintFile, query: "format=parquet", says: "out format=", set: "format=", rows: hintRows},
	"no mirror":      {file: hintFile, query: "ack=mirror", says: "ack=local", set: "ack=local", rows: hintRows},
	"skips too far":  {file: hintFile, query: "skip=9", says: "skip fewer", set: "skip=0", rows: hintRows},
	"no records":     {file: "k,v\n", says: "a file with records", mended: hintFile, rows: hintRows},
	"bad template": {
		file: hintFile, query: "template=x", says: ":DECIMAL(9,2)", set: "template=v:DECIMAL(9,2)",
		rows: "a,1.00|b,2.00",
	},
	"nothing to fill in": {
		file: hintFile, query: "source_column=s", says: "add source=", set: "source=A", rows: "a,1,A|b,2,A",
	},
	"format of no column": {
		file: "k,v\na,01/02/24\n", query: "date_formats=w:DD/MM/YY", says: "names of the header",
		set: "date_formats=v:%d/%m/%y", rows: "a,2024-02-01",
	},
	"JSON array": {
		file: `[{"k":"a","v":1}]`, says: "one object per line", mended: `{"k":"a","v":1}`, rows: "a,1",
	},

	// The node's limits.
	"long line": {
		limits: func(c *ingest.Config) { c.Text.LineBytes = 2000 }, file: hintFile + longCell + ",3\n",
		says: "--max-line raises it", revert: true, rows: hintRows + "|" + longCell + ",3",
	},
	"long cell": {
		limits: func(c *ingest.Config) { c.Text.CellBytes = 2000 }, file: hintFile + longCell + ",3\n",
		says: "--max-cell raises it", revert: true, rows: hintRows + "|" + longCell + ",3",
	},
	"many columns": {
		limits: func(c *ingest.Config) { c.Text.Columns = 1 }, file: hintFile, says: "--max-columns", rows: hintRows,
	},
	"large file": {
		limits: func(c *ingest.Config) { c.Limits.MaxBytes = 8 }, file: hintFile, says: "--max-decoded", rows: hintRows,
	},

	// Damaged files.
	"truncated gzip": {
		file: gzipText(hintFile)[:20], says: "send the complete file", mended: gzipText(hintFile), rows: hintRows,
	},
	"truncated archive": {
		file: packed("a.csv", hintFile)[:60], says: "send the complete file", mended: packed("a.csv", hintFile), rows: hintRows,
	},
	"damaged workbook": {
		file: packed("_rels/.rels", "<Relationships"), says: "save it again", mended: packRows("k|v / a|1 / b|2"), rows: hintRows,
	},

	// Slots.
	"superseded": {
		earlier: []string{hintFile, "source=A", "k,v\nc,3\n", "source=A"}, file: hintFile,
		says: "force=1", set: "force=1", rows: hintRows,
	},
	"both periods": {
		earlier: []string{hintFile, "period=2024-01"}, file: hintFile, query: "period=2024-02",
		says: "force=1 loads both", set: "force=1", rows: "a,1|a,1|b,2|b,2",
	},
	"wrong first period": {
		earlier: []string{hintFile, "period=2024-01"}, file: hintFile, query: "period=2024-02",
		says: "revert that delivery", revert: true, rows: hintRows,
	},
	"added without a slot": {
		earlier: []string{"k,v\nc,3\n", ""}, file: hintFile, query: "header=1",
		says: "mode=append silences", set: "mode=append", rows: hintRows + "|c,3",
	},
	"unclear period": {
		file: hintFile, query: "period=Oct-24", says: "like 2025-01", revert: true, set: "period=2024-10",
		rows: hintRows,
	},
	"several periods": {
		file: "k,v\na,2024-01-05\nb,2024-02-05\n", query: "period=2024-01", says: "a file of its own",
		mended: "k,v\na,2024-01-05\n", rows: "a,2024-01-05",
	},

	// The layout.
	"unclosed quote": {
		file: "k,v\na,1\nb,2\nc,3\n\"d,4\n", says: "quote=none", set: "quote=none", rows: `"d,4|a,1|b,2|c,3`,
	},
	"unclosed quote, declared": {
		columns: "v INT", file: "k,v\na,1\nb,2\nc,3\n\"d,4\n", says: "quote=none", set: "quote=none",
		rows: `"d,4|a,1|b,2|c,3`,
	},
	"unclosed quote, no slot": {
		earlier: []string{hintFile + "c,3\n\"d,4\n", ""}, file: hintFile + "c,3\n\"d,4\n", query: "quote=none",
		says: "assay delivery revert", revert: true, rows: `"d,4|a,1|b,2|c,3`,
	},
	"backslashes": {
		columns: "v INT", file: hintFile + `"c\"d",3`, query: `source=A&escape=""`, says: `escape=\`, set: `escape=\`,
		rows: hintRows + `|c"d,3`,
	},
	"quotes as data": {
		columns: "v INT", file: hintFile + "\",3\n\",4\n", says: `quote="`, set: `quote="`, rows: ",3\n,4|" + hintRows,
	},
	"broken first line": {
		file: "\"x\"y\n" + hintFile, query: "skip=0", says: "skip=1", set: "skip=1", rows: hintRows,
	},
	"no header": {
		columns: "v INT", file: "a,1,x\nb,2,y\n", says: "add a header line", mended: "k,v,w\na,1,x\nb,2,y\n",
		set: "columns=w:", rows: hintRows,
	},
	"header is data": {
		file: "a,2023,2024\nb,1,2\nc,3,4\n", says: "header=0", set: "header=0", rows: "a,2023,2024|b,1,2|c,3,4",
	},
	"data is header": {file: "x,7\na,1\nb,2\n", says: "header=1", drop: true, set: "header=1", rows: hintRows},
	"units": {
		columns: "v VARCHAR", file: "k,v\n---,---\na,1\nb,2\n", says: "header_rows=1", set: "header_rows=1",
		rows: "---,---|" + hintRows,
	},
	"no trailer": {file: hintFile + "Total,3\n", says: "trailer=0", set: "trailer=0", rows: "Total,3|" + hintRows},
	"trailer": {
		file: hintFile + "c,4\nd,5\n,12\n", says: "trailer=", set: "trailer=1", rows: hintRows + "|c,4|d,5",
	},
	"no trailer, no slot": {
		file: hintFile + "Total,3\n", query: "mode=append", says: "trailer=0", set: "trailer=0",
		rows: "Total,3|" + hintRows,
	},
	"no title": {
		earlier: []string{"x,,\nk,v,w\na,b,c\nd,e,f\n", "source=A"}, file: "x,,\nk,v,w\na,b,c\nd,e,f\n",
		query: "source=A&skip=0", says: "drop the table", drop: true, rows: "a,b,c|d,e,f|k,v,w",
	},
	"other delimiter": {
		file: hintFile + "c;3\nd,4\n", says: "a file of its own", mended: "k;v\nc;3\n", set: "mode=append",
		rows: hintRows + "|c,3|d,4",
	},
	"filler": {file: "k,v\na,1\n,\nb,2\n", says: "filler=keep", set: "filler=keep", rows: "NULL,NULL|" + hintRows},
	"short record": {
		file: "k,v,w\na,1,x\nb,2\nc,3,y\nd,4,z\n", says: "ragged=1", set: "ragged=1",
		rows: "a,1,x|b,2,NULL|c,3,y|d,4,z",
	},
	"wide record": {
		file: "k,v\na,1\nc,d,3\nb,2\n", says: "quote cells", mended: hintFile + "\"c,d\",3\n",
		rows: hintRows + "|c,d,3",
	},
	"row names": {
		columns: "v INT", file: "k,v\nx,a,1\ny,b,2\n", query: "source=A&row_names=0&header=1", says: "row_names=1",
		set: "row_names=1", rows: hintRows,
	},
	"short records are damaged": {
		file: "k,v,w\na,1,x\nb,2\nc,3,y\nd,4,z\n", query: "source=A&ragged=1", says: "are NULL", set: "ragged=0",
		rows: "a,1,x|c,3,y|d,4,z",
	},
	"spaces": {
		file: "k v\na 1\nb 2\n", says: `delimiter=" "`, drop: true, set: "delimiter= ", rows: hintRows,
	},
	"two delimiters": {
		file: "k,v;w\na,x;p\nb,y;q\n", says: "delimiter=", drop: true, set: "delimiter=,", rows: "a,x;p|b,y;q",
	},
	"padded quotes": {file: "k,v\na, \"x\"\nb,y\n", says: "trim=0", set: "trim=0", rows: `a, "x"|b,y`},
	"code page":     {file: "k,v\nK\xf5r,1\n", says: "encoding=", set: "encoding=iso-8859-2", rows: "Kőr,1"},
	"quoted NULL": {
		file: "k,v\n\"NA\",1\nb,2\n", query: "source=A&null=NA", says: "quoted_null=words", set: "quoted_null=words",
		rows: "NULL,1|b,2",
	},
	"spreadsheet marks": {file: "k,v\na,'007\n", says: "types=text", set: "types=text", rows: "a,'007"},

	// Names.

	// Notations of a column that became text.
	"day or month": {
		file: "k,v\na,01/02/2024\n", says: "date_formats=v:%d/%m/%Y", set: "date_formats=v:%d/%m/%Y",
		rows: "a,2024-02-01",
	},
	"short year": {file: "k,v\na,01/02/24\n", says: "date_formats=v:%d/%m/%y", set: "date_formats=v:%d/%m/%y", rows: "a,2024-02-01"},
	"zone name": {
		file: "k,v\na,2024-02-01 08:00 CET\n", says: "timestamp_format and tz",
		set: "timestamp_format=%Y-%m-%d %H:%i CET&tz=Europe/Vienna", rows: "a,2024-02-01T07:00:00Z",
	},
	"decimal comma":   {file: "k;v\na;1,234\n", says: "decimal=,", set: "decimal=,", rows: "a,1.234"},
	"thousands comma": {file: "k;v\na;1,234\n", says: "thousands=,", set: "thousands=,", rows: "a,1234"},
	"thousands point": {
		columns: "v DECIMAL(9,3)", file: "k;v\na;1.234\n", says: "thousands=.", set: "thousands=.", rows: "a,1234.000",
	},
	"NULL word": {file: "k,v\na,NULL\nb,x\n", says: "declare null=", set: "null=NULL", rows: "a,NULL|b,x"},

	// Cells that do not fit.
	"typed date":  {columns: "v DATE", file: "k,v\na,13/02/24\n", says: "date_formats=", rows: "a,2024-02-13"},
	"typed comma": {columns: "v DOUBLE", file: "k;v\na;1,234\n", says: "is a guess", rows: "a,1.234"},
	"typed NULL":  {columns: "v INT", file: "k,v\na,n/a\nb,2\n", says: "null=n/a", rows: "a,NULL|b,2"},
	"words": {
		columns: "v INT", file: "k,v\na,not detected\nb,2\n", says: "v__text", rows: "a,NULL,not detected|b,2,NULL",
	},
	"limits": {columns: "v INT", file: "k,v\na,<0.5\nb,2\n", says: "v__comparator", rows: "a,0.5,<|b,2.0,NULL"},
	"more places": {
		columns: "v DECIMAL(4,1)", file: "k;v\na;1,25\nb;2\n", says: "DECIMAL(18,2)", rows: "a,1.25|b,2.00",
	},
	"more places, loaded": {
		columns: "v DECIMAL(4,1)", file: hintFile + "c,0.125\n", says: "retype", rows: "a,1.000|b,2.000|c,0.125",
	},
	"noise": {
		columns: "v DECIMAL(4,1)", file: "k,v\na,0.123456789012345\n", says: "v DOUBLE", rows: "a,0.123456789012345",
	},
	"more digits": {columns: "v SMALLINT", file: "k,v\na,70000\n", says: "v BIGINT", rows: "a,70000"},
	"time of day": {
		earlier: []string{"k,v\na,2024-01-01\n", "source=B"}, file: "k,v\nb,2024-02-01 08:00\n",
		query: "source=A&tz=America/Denver", says: "TIMESTAMP --set tz=America/Denver",
		rows: "a,2024-01-01T07:00:00Z|b,2024-02-01T15:00:00Z",
	},
	"seven digits of a second": {
		earlier: []string{"k,v\na,2024-01-01 07:00\n", "source=B"}, file: "k,v\nb,2024-02-01 08:00:00.7654321\n",
		says: "subseconds=cut", rows: "a,2024-01-01T07:00:00Z|b,2024-02-01T08:00:00.765432Z",
	},
	"flags": {
		columns: "v DECIMAL(9,1)", file: "k,v\na,5.9 H\nb,3.1L\n", says: "flags=cut", rows: "a,5.9|b,3.1",
	},
	"serial days": {columns: "v DATE", file: "k,v\na,45671\n", says: "v:serial", rows: "a,2025-01-14"},
	"serial times": {
		columns: "v TIMESTAMP", file: "k,v\na,45671.354\nb,45672\n", says: "v:serial",
		rows: "a,2025-01-14T08:29:46Z|b,2025-01-15T00:00:00Z",
	},
	"nothing but new words": {
		earlier: []string{hintFile, "source=B"}, file: "k,v\nc,amber\nd,cloudy\n",
		says: "odd_cells=keep", rows: "a,1,NULL|b,2,NULL|c,NULL,amber|d,NULL,cloudy",
	},
	"units in an inferred column": {
		earlier: []string{hintFile, "source=B"}, file: "k,v\nc,5 mg\nd,6 mg\n",
		says: "odd_cells=keep", rows: "a,1,NULL|b,2,NULL|c,NULL,5 mg|d,NULL,6 mg",
	},
	"points among commas": {
		columns: "v DOUBLE", file: "k;v\na;1.5\nb;1.234\nc;2,5\nd;3,5\ne;4,5\n", says: "decimal=.", set: "decimal=.",
		rows: "a,1.5|b,1.234",
	},
	"numbers in a text column": {
		earlier: []string{"k,v\na,clotted\n", "source=B&header=1"}, file: "k,v\nb,9.5\nc,10\n",
		says: "by alphabet", rows: "a,NULL,clotted|b,9.5,NULL|c,10.0,NULL",
	},
	"neither true nor false": {
		earlier: []string{"k,v\na,TRUE\n", "source=B"}, file: "k,v\nb,UNK\nc,FALSE\n", says: "v VARCHAR",
		rows: "a,true|b,UNK|c,FALSE",
	},
	"lakhs": {
		file: "k;v\na;3,20,000\nb;1,10,00,000\nc;85,000\n", says: "thousands=", set: "thousands=,",
		rows: "a,320000|b,11000000|c,85000",
	},
	"times of HL7": {
		columns: "v TIMESTAMP", file: "k,v\na,20240201080500+0100\n", says: "date_formats=", rows: "a,2024-02-01T07:05:00Z",
	},
	"codes": {
		earlier: []string{hintFile, "source=B"}, file: "k,v\nc,007\n", says: "v VARCHAR", rows: hintRows + "|c,007",
	},
	"units in cells": {
		columns: "v INT", file: "k,v\na,1 mg\nb,2\n", says: "correct the file", mended: hintFile, rows: hintRows,
	},
	"without the bad record": {columns: "v INT", file: "k,v\na,1 mg\nb,2\n", says: "max_rejects=1", rows: "b,2"},
	"narrow template": {
		file: "k,v\na,<1\nb,2\n", query: "template=k:VARCHAR,v:DATE", says: "template=v:TYPE",
		set:  "template=v:VARCHAR",
		rows: "a,<1|b,2",
	},
	"template without room for words": {
		file: hintFile + "c,low\nd,low\n", query: "template=k:VARCHAR,v:INT", says: "v__text",
		rows: "a,1,NULL|b,2,NULL|c,NULL,low|d,NULL,low",
	},
	"stopped early": {
		columns: "v INT", file: hintFile + strings.Repeat(strings.Repeat("c", 999)+",1 mg\n", 1500),
		query: "max_rejects=0", says: "dry_run=1", set: "dry_run=1", rows: hintRows,
	},
}

func TestEveryHintWorks(t *testing.T) {
	for name, c := range hintCases {
		t.Run(name, func(t *testing.T) {
			f := hintFollower{rig: newRig(t, 0), file: c.file}
			if c.columns != "" {
				f.create("t", []string{"k VARCHAR", c.columns}, nil, nil)
			}
			for pair := range slices.Chunk(c.earlier, 2) {
				f.last = f.mustSend("t", pair[0], pair[1])
			}

			unlimited := f.loader
			if c.limits != nil {
				f.with(c.limits)
			}
			f.query = must(url.ParseQuery(cmp.Or(c.query, "source=A")))
			f.submit()
			wantMention(t, f.answer, c.says)
			f.loader = unlimited
			if c.revert {
				must(f.loader.Revert(t.Context(), f.last.DeliveryID, txn.Choices{}))
			}
			if c.drop {
				must(f.log.Propose(t.Context(), &catalog.DropTable{Name: "t", At: 1}))
			}
			if c.revert || c.drop || c.limits != nil || c.set+c.mended != "" {
				f.file = cmp.Or(c.mended, c.file)
				setPairs(f.query, strings.Split(c.set, "&"))
				f.submit()
			}
			f.runCommands()
			f.wantRows("t", c.rows)

			f.submit() // the sender's script runs once more
			f.wantRows("t", c.rows)
		})
	}
}

// hintFollower is a sender who does as told.
type hintFollower struct {
	*rig
	file   string
	query  url.Values
	answer string
	last   *ingest.Receipt
}

func (f *hintFollower) submit() {
	r, err := f.send("t", f.file, f.query.Encode())
	if err != nil {
		f.answer = errs.As(err).Detail + "\n" + errs.As(err).Hint
	} else {
		f.last, f.answer = f.approved(r), fmt.Sprintln(r.Problems)+strings.Join(remarks(r), "\n")
	}
	f.t.Log(f.answer)
}

func setPairs(query url.Values, pairs []string) {
	for _, pair := range pairs {
		if name, value, ok := strings.Cut(pair, "="); ok {
			query.Set(name, value)
		}
	}
}

var (
	hintCommand = regexp.MustCompile(`assay (?:load|table|sql|delivery) (?:'[^']*'|[^';&\n])+`)
	hintWord    = regexp.MustCompile(`'[^']*'|\S+`)
)

func (f *hintFollower) runCommands() {
	for _, command := range hintCommand.FindAllString(f.answer, -1) {
		words := hintWord.FindAllString(strings.Replace(command, "--source ", "source=", 1), -1)
		for i := range words {
			words[i] = strings.Trim(words[i], "'")
		}
		query := url.Values{}
		setPairs(query, words)

		switch words[1] {
		case "load":
			f.query = query
			f.submit()
		case "table":
			query.Set("column", words[4])
			query.Set("type", words[5])
			f.mustRetype(query.Encode())
		case "sql":
			f.addCompanion(strings.Split(words[3], "`")[3])
		case "delivery":
			must(f.loader.Revert(f.t.Context(), must(schema.ParseID(words[3])), txn.Choices{}))
		}
	}
}

func (f *hintFollower) addCompanion(name string) {
	table, _ := f.log.Snapshot().Table("t")
	def := *table
	def.Columns = append(slices.Clone(def.Columns), schema.Column{Name: name, Type: schema.TypeVarchar})
	must(f.log.Propose(f.t.Context(), &catalog.PutTable{Table: def, Expect: table.Version, At: 1}))
}
