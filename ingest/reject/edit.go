package reject

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Row is a rejected line, laid out to be corrected cell by cell.
type Row struct {
	Line   int64  `json:"line"`
	Column string `json:"column,omitempty"` // the table's column at fault; empty if the whole line is
	Reason string `json:"reason"`
	Text   string `json:"text"`            // the whole line
	Cells  []Cell `json:"cells,omitempty"` // absent if the whole line is at fault
	// Truncated marks a line of which only the beginning was kept. It must be sent as a file.
	Truncated bool `json:"truncated,omitempty"`

	written []string // Cells as the file has them, with their quotes
}

// Cell is one cell of a Row, named as in the sender's file.
type Cell struct {
	Name   string `json:"name"`
	Value  string `json:"value"`
	Faulty bool   `json:"faulty,omitempty"`

	column string
}

// Edit corrects a Row: by the value of its faulty cell, by cells under their names, or by the text of the whole line.
type Edit struct {
	Line  int64             `json:"line"`
	Value *string           `json:"value,omitempty"`
	Cells map[string]string `json:"cells,omitempty"`
	Text  *string           `json:"text,omitempty"`
}

// Editor splits the rejects of one delivery into cells, and writes the corrected lines in their dialect.
type Editor struct {
	origin   *Origin
	columnOf ColumnFinder
	header   []string
	scanner  *csvscan.Scanner // nil unless the origin is CSV
	chunk    csvscan.Chunk
}

// ColumnFinder returns the column that a field was loaded into. A field without a heading is named col_1, col_2, ...
type ColumnFinder func(name string, field int) string

// NewEditor returns an Editor for the rejects of a file.
func NewEditor(origin *Origin, columnOf ColumnFinder) *Editor {
	e := &Editor{origin: origin, columnOf: columnOf}
	if d := origin.Dialect; d.Format == "" {
		e.scanner = new(csvscan.Scanner)
		if d.RowNames != nil && *d.RowNames && origin.Header != "" {
			e.header = append(e.header, "")
		}
		e.header = append(e.header, e.split(origin.header())...)
	}
	return e
}

func (e *Editor) split(text string) (cells []string) {
	e.scanner.Restart(strings.NewReader(text), e.origin.Dialect.CSV(), MaxRawBytes)
	if e.scanner.Next(&e.chunk) != nil || len(e.chunk.Records) != 1 {
		return nil
	}
	for _, cell := range cellsOf(&e.chunk, &e.chunk.Records[0], e.origin.Dialect) {
		cells = append(cells, string(cell))
	}
	return cells
}

// Rows lays out a reject. If a broken quote joined several lines, each is a Row.
func (e *Editor) Rows(r *Record) (rows []Row) {
	if r.Erased {
		return nil
	}
	text := strings.ToValidUTF8(e.origin.text(r), "\uFFFD")
	row := Row{Line: r.Line, Column: r.Column, Reason: r.Reason, Text: text, Truncated: r.RawBytes > 0}
	if n := r.JoinedLines(); n > 1 {
		text = strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text)
		for i := range n {
			row.Line = r.Line + i
			row.Text, text, _ = strings.Cut(text, "\n")
			rows = append(rows, row)
		}
		return rows
	}

	switch {
	case r.Column == "" || row.Truncated:
	case e.scanner != nil:
		e.splitFields(&row)
	default:
		splitMembers(&row)
	}
	for i := range row.Cells {
		c := &row.Cells[i]
		c.column = e.columnOf(c.Name, i)
	}
	row.Blame(r.Column, r.Reason)
	return []Row{row}
}

// CellOf returns a record's cell for a column. It reports false if the record lacks it, or has not the header's shape.
func (e *Editor) CellOf(record, column string) (string, bool) {
	row := Row{Text: e.origin.text(&Record{Raw: record})}
	if e.scanner == nil {
		splitMembers(&row)
	} else if e.splitFields(&row); len(row.Cells) != cmp.Or(len(e.header), e.origin.Width) {
		return "", false
	}
	for i, c := range row.Cells {
		if dialect.SameName(e.columnOf(c.Name, i), column) {
			return c.Value, true
		}
	}
	return "", false
}

// Separators returns the bytes that can end a cell.
func (e *Editor) Separators() string {
	if e.scanner == nil {
		return `"{}[]:,`
	}
	return e.origin.Dialect.Delimiter + e.origin.Dialect.Quote
}

// EditorOf returns an Editor for a file that is being loaded. fields has the field of each of the table's columns.
func EditorOf(file *dialect.File, table *schema.Table, fields []int) *Editor {
	return NewEditor(&Origin{Dialect: &file.Dialect, Width: file.SentWidth()}, func(name string, field int) string {
		if file.Dialect.Format != "" { // each line has its own order
			field = slices.Index(file.Headings, name)
		}
		if file.IsRange(field) {
			return file.Names[field]
		}
		if i := slices.Index(fields, field); i >= 0 && field >= 0 {
			return table.Columns[i].Name
		}
		return ""
	})
}

// Locate returns the offsets, in characters, at which the faulty cell of a reject begins and ends, or nil.
func (e *Editor) Locate(r *Record) []int {
	if r.Column == "" || r.Raw == "" {
		return nil
	}
	row := e.Rows(r)[0]
	end := 0
	for i, c := range row.Cells {
		if e.scanner == nil {
			end += max(0, strings.Index(row.Text[end:], ":"))
		} else if i > 0 {
			end += len(e.origin.Dialect.Delimiter)
		}
		start := end + max(0, strings.Index(row.Text[end:], row.written[i]))
		if end = min(start+len(row.written[i]), len(row.Text)); c.Faulty {
			return []int{utf8.RuneCountInString(row.Text[:start]), utf8.RuneCountInString(row.Text[:end])}
		}
	}
	return nil
}

// Blame sets the fault of a row.
func (r *Row) Blame(column, reason string) {
	r.Column, r.Reason = column, reason
	for i, c := range r.Cells {
		r.Cells[i].Faulty = column != "" && (strings.EqualFold(c.column, column) || c.column == "" && c.Name == column)
	}
	if column == "" || slices.ContainsFunc(r.Cells, func(c Cell) bool { return c.Faulty }) {
		return
	}
	for i, c := range r.Cells {
		r.Cells[i].Faulty = dialect.IsLimitOf(c.column, column)
	}
}

func (e *Editor) splitFields(row *Row) {
	d, values := e.origin.Dialect, e.split(row.Text)
	rest := row.Text
	for range max(len(values)-1, 0) {
		var field string
		field, rest = cutField(rest, d)
		row.written = append(row.written, field)
	}
	row.written = append(row.written, rest)

	for i, value := range values {
		if alone := e.split(row.written[i] + d.Delimiter + "x"); len(alone) != 2 || alone[0] != value {
			row.Cells = nil // only the scanner understands this line, so it is edited as a whole
			return
		}
		name := fmt.Sprintf("col_%d", i+1)
		if i < len(e.header) {
			name = cmp.Or(strings.TrimSpace(e.header[i]), name)
		}
		for base, n := name, 2; row.cellNamed(name) >= 0; n++ {
			name = fmt.Sprintf("%s_%d", base, n)
		}
		row.Cells = append(row.Cells, Cell{Name: name, Value: value})
	}
}

func splitMembers(row *Row) {
	dec := json.NewDecoder(strings.NewReader(row.Text))
	if first, _ := dec.Token(); first != json.Delim('{') {
		return
	}
	for dec.More() {
		key, err := dec.Token()
		var written json.RawMessage
		if err != nil || dec.Decode(&written) != nil {
			row.Cells = nil
			return
		}
		var value string // stays empty for null
		if json.Unmarshal(written, &value) != nil {
			value = string(written)
		}
		row.Cells = append(row.Cells, Cell{Name: fmt.Sprint(key), Value: value})
		row.written = append(row.written, string(written))
	}
}

// cellNamed finds a cell by its heading, or else by its column.
func (r *Row) cellNamed(name string) int {
	if i := slices.IndexFunc(r.Cells, func(c Cell) bool { return c.Name == name }); i >= 0 {
		return i
	}
	return slices.IndexFunc(r.Cells, func(c Cell) bool {
		return strings.EqualFold(c.Name, name) || name != "" && strings.EqualFold(c.column, name)
	})
}

// Apply changes a row. The cells that the edit does not name keep their bytes.
func (e *Editor) Apply(row *Row, edit *Edit) error {
	bad := func(format string, args ...any) *errs.Error {
		return errs.New(errs.Meaning, "bad-correction", "line %d: %s", row.Line, fmt.Sprintf(format, args...))
	}
	byCell := edit.Value != nil || len(edit.Cells) > 0
	switch {
	case row.Truncated:
		return bad("only its beginning was kept").WithHint("send the corrected line as a file with amends=")
	case edit.Text != nil && byCell:
		return bad("text replaces the whole line, so it does not go with value or cells")
	case edit.Text != nil:
		row.Text, row.Cells = *edit.Text, nil
		return nil
	case !byCell:
		return nil // the table may accept it by now
	case row.Cells == nil:
		return bad("it cannot be split into cells").WithHint("send the whole line as text")
	}

	values := map[int]string{}
	for name, value := range edit.Cells {
		i := row.cellNamed(name)
		if i < 0 {
			return bad("it has no cell %q", name)
		}
		values[i] = value
	}
	if edit.Value != nil {
		i := slices.IndexFunc(row.Cells, func(c Cell) bool { return c.Faulty })
		if i < 0 {
			return bad("no single cell is at fault").WithHint("name the cell")
		}
		values[i] = *edit.Value
	}

	for i, value := range values {
		if value == row.Cells[i].Value {
			continue
		}
		written, ok := e.spell(value, row.written[i])
		if !ok {
			return bad("the file has no quotes, so a cell cannot hold its delimiter or a line break")
		}
		row.Cells[i].Value, row.written[i] = value, written
	}
	row.Text = e.join(row)
	return nil
}

// spell writes a value as a field, or as a JSON value of the kind that it replaces. An empty one is NULL.
func (e *Editor) spell(value, old string) (_ string, ok bool) {
	d := e.origin.Dialect
	switch {
	case d.Format != "" && value == "":
		return "null", true
	case d.Format != "" && old[0] != '"' && json.Valid([]byte(value)) && !strings.ContainsAny(value, "\r\n"):
		return value, true
	case d.Format != "":
		return jsonText(value), true
	case !strings.ContainsAny(value, d.Delimiter+d.Quote+"\r\n"):
		return value, true
	case d.Quote == "":
		return "", false
	}
	return d.Enclose(value), true
}

func (e *Editor) join(row *Row) string {
	if e.scanner != nil {
		return strings.Join(row.written, e.origin.Dialect.Delimiter)
	}
	members := make([]string, len(row.Cells))
	for i, c := range row.Cells {
		members[i] = jsonText(c.Name) + ":" + row.written[i]
	}
	return "{" + strings.Join(members, ",") + "}"
}

// File writes rows as a file of corrections, in which each names the line that it corrects.
func (e *Editor) File(rows []Row) []byte {
	var out bytes.Buffer
	d := e.origin.Dialect
	if header := e.origin.header(); header != "" {
		fmt.Fprint(&out, dialect.ErrorColumn, d.Delimiter, header, "\n")
	}
	for _, row := range rows {
		label := Record{Line: row.Line, Reason: "corrected"}
		fmt.Fprintln(&out, label.labeled(row.Text, d))
	}
	return out.Bytes()
}

// Corrected returns the line that a reject of Editor.File was meant to correct, or 0.
func (e *Editor) Corrected(r *Record) int64 {
	return labelOf(append([]byte(r.Raw), r.RawBase64...), e.origin.Dialect)
}
