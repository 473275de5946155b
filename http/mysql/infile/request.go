package infile

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// charsets has the names that MySQL spells or means differently.
var charsets = map[string]string{
	"utf8mb3": "utf-8", "binary": "utf-8", "ascii": "utf-8", "latin1": "windows-1252", "latin2": "iso-8859-2",
}

// Request returns the upload that a statement describes, without its body. zone is its tz, and may be empty.
func Request(stmt *sqlparse.LoadData, zone string) (*ingest.Request, error) {
	if err := check(stmt); err != nil {
		return nil, err
	}

	columns := profile.ColumnMap{}
	for i, name := range stmt.Columns {
		field := "col_" + strconv.Itoa(i+1)
		if columns[field] = nil; name != "" {
			columns[field] = &name
		}
	}

	clauses := map[string]string{
		"filename":  stmt.File[strings.LastIndexAny(stmt.File, `/\`)+1:],
		"encoding":  cmp.Or(charsets[strings.ToLower(stmt.Charset)], stmt.Charset),
		"delimiter": valueOr(stmt.Delimiter, ""),
		"columns":   columns.String(),
		"tz":        zone,
	}
	if stmt.Quote != nil {
		clauses["quote"] = cmp.Or(*stmt.Quote, "none")
	}

	req, err := ingest.ParseRequest(func(name string) string { return cmp.Or(stmt.Options[name], clauses[name]) })
	if err != nil {
		return nil, err
	}
	req.Table = stmt.Table
	return req, nil
}

func check(stmt *sqlparse.LoadData) error {
	for name := range stmt.Options {
		if known := append(ingest.RequestParameters(), sizeOption); !slices.Contains(known, name) {
			return errs.New(errs.Invalid, "unknown-parameter", "an upload has no parameter %q", name).
				Suggest(sqlparse.Nearest(name, known)...)
		}
	}

	switch {
	case !slices.Contains([]string{"\n", "\r\n", "\r"}, valueOr(stmt.LineEnd, "\n")):
		return errs.New(errs.Invalid, "bad-option", `lines must be TERMINATED BY '\n', '\r\n' or '\r'`)
	case len(valueOr(stmt.Delimiter, ",")) != 1, len(valueOr(stmt.Quote, "")) > 1, len(valueOr(stmt.Escape, "")) > 1:
		return errs.New(errs.Invalid, "bad-option", "fields must be TERMINATED, ENCLOSED and ESCAPED BY single bytes")
	}
	return nil
}

func valueOr(given *string, fallback string) string { return *cmp.Or(given, &fallback) }

// Attach makes file the request's body and settles what depends on its first lines. table is nil if it is new.
func Attach(req *ingest.Request, stmt *sqlparse.LoadData, table *schema.Table, file io.Reader) error {
	if size, ok := stmt.Options[sizeOption]; ok {
		file = &sizedReader{file: file, declared: size}
	}
	in := bufio.NewReaderSize(file, 64<<10)
	head, err := in.Peek(in.Size())
	if err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	if len(head) == 0 { // this must never replace a delivery
		return errs.New(errs.Invalid, "empty-file", "the file is empty, or the client could not open it")
	}

	o := &req.Options
	isText := bytes.IndexByte(head, 0) < 0 && cmp.Or(o.Format, "csv") == "csv"
	lines := strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(head)), "\n")
	line := lines[min(max(stmt.IgnoreLines, 1), int64(len(lines)))-1]
	if isText && o.Delimiter == "" && (strings.Contains(line, "\t") || len(stmt.Columns) == 1) {
		o.Delimiter = "\t"
	}

	switch {
	case stmt.IgnoreLines > 0 && stmt.Columns == nil && (!isText || table == nil || namesColumns(line, table)):
		o.Header, o.Skip = cmp.Or(o.Header, "1"), cmp.Or(o.Skip, strconv.FormatInt(stmt.IgnoreLines-1, 10))
	case stmt.IgnoreLines > 0 || stmt.Columns != nil:
		o.Header, o.Skip = cmp.Or(o.Header, "0"), cmp.Or(o.Skip, strconv.FormatInt(stmt.IgnoreLines, 10))
		o.Trailer, o.Filler = cmp.Or(o.Trailer, "0"), "keep" // as in MySQL, every other line is a record
	}

	return setBody(req, stmt, in, isText)
}

// setBody resolves escapes if the layout of the file is known.
func setBody(req *ingest.Request, stmt *sqlparse.LoadData, in *bufio.Reader, isText bool) error {
	o, escape := &req.Options, valueOr(stmt.Escape, `\`)
	o.EscapesResolved = true
	switch req.Body = in; {
	case escape == "" || escape == o.Quote:
	case isText && len(o.Delimiter) == 1:
		u := &unescaper{in: in, delimiter: o.Delimiter[0], escape: escape[0], quote: '"'}
		if len(o.Quote) == 1 {
			u.quote = o.Quote[0]
		}
		u.enclosed = o.Quote != "none" && (o.Quote != "" || u.delimiter != '\t')
		req.Body, o.Quote, o.Escape = u, string(u.quote), `""`
	case stmt.Escape != nil || stmt.Delimiter != nil:
		return errs.New(errs.Invalid, "bad-option",
			"escapes need FIELDS TERMINATED BY and a text file that is neither compressed nor UTF-16").
			WithHint("write ESCAPED BY '' if the file has none")
	}
	return nil
}

// namesColumns reports whether a line consists of the table's column names. Loading by those is safer than by position.
func namesColumns(line string, table *schema.Table) bool {
	names := strings.FieldsFunc(line, func(r rune) bool { return strings.ContainsRune(",;|\t\r\"\ufeff", r) })
	unknown := func(name string) bool { return table.Column(strings.TrimSpace(name)) < 0 }
	return len(names) > 0 && !slices.ContainsFunc(names, unknown)
}
