package reject

import (
	"bytes"
	"cmp"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/storage/schema"
)

// Record is a record that was not loaded. Line counts from 1 and ByteOffset from 0, both in the decoded text. Raw is
// the record without its line ending; RawBase64 replaces it if the bytes are not UTF-8.
type Record struct {
	Line       int64  `json:"line"`
	ByteOffset int64  `json:"byte_offset"`
	Column     string `json:"column"` // empty if the whole record is at fault
	Reason     string `json:"reason"`
	Raw        string `json:"raw,omitempty"`
	RawBase64  []byte `json:"raw_base64,omitempty"`
	RawBytes   int64  `json:"raw_bytes,omitempty"` // full length, if Raw is truncated
	RowGroup   int64  `json:"row_group,omitempty"` // Parquet only, from 1; Line is then the row
	CellSpan   []int  `json:"cell_span,omitempty"` // in a receipt: where in Raw the faulty cell is, in characters
	Erased     bool   `json:"erased,omitempty"`    // it was an erased person's, so its text is gone

	span  int64  // length in the text, including the line ending
	class string // Reason without record-specific details, if it has any
	lines int64  // physical lines joined by a broken quote
}

// MaxRawBytes is how much of a rejected record is stored. It covers every record within the default line limit.
const MaxRawBytes = 1 << 20

// Describe builds the Record for a reject, retaining at most keep bytes of it. table may be nil.
func Describe(ch *csvscan.Chunk, r convert.Reject, table *schema.Table, file *dialect.File, keep int) Record {
	if ch.Origin != nil {
		return describeWide(ch, r, table, file, keep)
	}
	rec := &ch.Records[r.Record]
	out := Record{
		Line:       rec.Line + file.BaseLine,
		ByteOffset: rec.Offset + file.BaseOffset,
		Reason:     r.Fault.String(),
		span:       rec.Span,
	}
	if r.Fault == csvscan.NoFault {
		out.Reason = r.Reason.String()
	}

	if r.Fault == csvscan.FaultStrayQuote {
		out.class = out.Reason
		if out.lines = csvscan.Lines(ch.Raw(rec)); out.lines > 1 {
			out.Reason = fmt.Sprintf("%s; the quote was opened %d lines before", out.Reason, out.lines-1)
		}
	}
	if r.Fault == csvscan.FaultCustom {
		detail := ch.FaultDetails[r.Record]
		out.Column, out.Reason, out.class = detail.Column, detail.Reason, detail.Class
	}

	out.Reason += file.Limits.FaultHint(r.Fault)
	switch r.Reason {
	case convert.CellTooLong:
		out.Reason += file.Limits.CellHint()
	case convert.FieldsFew, convert.FieldsMany:
		out.class = out.Reason
		out.Reason = fmt.Sprintf("%s: %d", out.Reason, int(rec.Fields)-file.LimitFields())
	}

	if r.Column >= 0 && table != nil {
		c := table.Columns[r.Column]
		out.Column = c.Name
		out.Reason = fmt.Sprintf("the cell %s (%s)", out.Reason, c.Type)
	}

	raw := ch.Raw(rec)
	if file.Parquet != nil {
		out.ByteOffset, out.RowGroup = rec.Offset, file.Parquet.RowGroup(rec.Line)
		raw = file.Parquet.Raw(ch, rec)
	}
	if len(raw) > keep || rec.Fault == csvscan.FaultTooLong {
		out.RawBytes = max(rec.Span, int64(len(raw)))
		raw = raw[:min(keep, len(raw))]
	}
	if utf8.Valid(raw) {
		out.Raw = string(raw)
	} else {
		out.RawBase64 = bytes.Clone(raw) // the chunk is reused
	}
	return out
}

// Line returns the Record for a line of a file that is kept whole.
func Line(number int64, text string) Record {
	r := Record{Line: number, Reason: "the file awaits an answer about its headings", Raw: text}
	if !utf8.ValidString(text) {
		r.Raw, r.RawBase64 = "", []byte(text)
	}
	return r
}

// describeWide describes the line that a result comes from, and names a test's cell by its heading.
func describeWide(ch *csvscan.Chunk, r convert.Reject, table *schema.Table, file *dialect.File, keep int) Record {
	rec := &ch.Records[r.Record]
	r.Record = int32(ch.LineOf(rec))
	if r.Reason == convert.FieldsFew && int(ch.Origin.Records[r.Record].Fields) > file.AsSent().Width {
		r.Reason = convert.FieldsMany
	}
	out := Describe(ch.Origin, r, table, file.AsSent(), keep)
	if rec.Fields > 0 {
		out.Column = cmp.Or(file.HeadingOf(ch, rec, out.Column), out.Column)
	}
	return out
}

// abbreviate truncates a record's bytes for use in receipts and messages.
func abbreviate(r Record) Record {
	const keep = 256
	if n := len(r.Raw); n > keep {
		r.RawBytes = max(r.RawBytes, int64(n))
		r.Raw = string(source.TrimPartialRune([]byte(r.Raw[:keep])))
	}
	if n := len(r.RawBase64); n > keep {
		r.RawBytes, r.RawBase64 = max(r.RawBytes, int64(n)), r.RawBase64[:keep]
	}
	return r
}

// String gives the position and reason, but none of the record's data.
func (r Record) String() string {
	where := fmt.Sprintf("line %d (byte %d)", r.Line, r.ByteOffset)
	if r.RowGroup > 0 {
		where = fmt.Sprintf("row %d (row group %d)", r.Line, r.RowGroup)
	}
	if r.Column != "" {
		where += fmt.Sprintf(", column %q", r.Column)
	}
	return where + ": " + r.Reason
}

// JoinedLines returns how many lines a stored reject stands for: one, unless a broken quote joined several.
func (r *Record) JoinedLines() int64 {
	if !strings.HasPrefix(r.Reason, csvscan.FaultStrayQuote.String()) {
		return 1
	}
	return max(1, csvscan.Lines(append([]byte(r.Raw), r.RawBase64...)))
}
