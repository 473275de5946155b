package dialect

import (
	"bytes"
	"maps"
	"slices"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/csvscan"
)

// MaxTests is the most tests that a wide file can have, since the records of one line must fit a chunk.
const MaxTests = csvscan.MaxRecords / 2

// Expand returns the records of some lines, in one or more chunks that share no memory with them. A line's length
// counts for its first record. A line without results is blank, and a malformed one is a record without fields.
func (w *Wide) Expand(lines *csvscan.Chunk) []csvscan.Chunk {
	lines.JoinColumns()
	origin, constantsAt := *lines, len(lines.Data)
	origin.Data = make([]byte, 0, constantsAt+len(w.constants)+csvscan.Padding)
	origin.Data = append(append(origin.Data, lines.Data...), w.constants...)
	origin.Fields, origin.Records = slices.Clone(lines.Fields), slices.Clone(lines.Records)
	origin.FaultDetails = maps.Clone(lines.FaultDetails)

	empty := csvscan.Chunk{Data: origin.Data, High: true, NUL: lines.NUL, Origin: &origin}
	chunks := []csvscan.Chunk{empty}
	chunks[0].Blank, chunks[0].BlankBytes = lines.Blank, lines.BlankBytes
	for _, line := range origin.Records {
		if len(chunks[len(chunks)-1].Records) > csvscan.MaxRecords-MaxTests {
			chunks = append(chunks, empty)
		}
		w.expandLine(&chunks[len(chunks)-1], line, constantsAt)
	}
	return chunks
}

func (w *Wide) expandLine(out *csvscan.Chunk, line csvscan.Record, constantsAt int) {
	rec, before := line, len(out.Records)
	if !w.isWellFormed(out.Origin, &line) {
		rec.First, rec.Fields = uint32(len(out.Fields)), 0
		out.Records = append(out.Records, rec)
		return
	}

	cells := out.Origin.Row(&line)
	for _, t := range w.tests {
		if w.isNoResult(out.Bytes(cells[t.value])) {
			continue
		}
		rec.First, rec.Fields = uint32(len(out.Fields)), uint32(len(t.sources))
		for _, from := range t.sources {
			// The quotes keep the code NA, for sodium, from being NULL.
			cell := csvscan.NewField(constantsAt+from.start, constantsAt+from.end, from.start < from.end)
			if from.field >= 0 && !w.isNull(out, cells[from.field]) {
				cell = cells[from.field]
			}
			out.Fields = append(out.Fields, cell)
		}
		out.Records = append(out.Records, rec)
		rec.Span = 0
	}
	if len(out.Records) == before {
		out.Blank, out.BlankBytes = out.Blank+1, out.BlankBytes+line.Span
	}
}

func (w *Wide) isWellFormed(ch *csvscan.Chunk, line *csvscan.Record) bool {
	width := w.Sent.Width
	if line.Fault != csvscan.NoFault {
		return false
	}
	endsWithDelimiter := int(line.Fields) == width+1 && len(ch.Bytes(ch.Row(line)[width])) == 0
	return int(line.Fields) == width || w.Sent.TrailingDelimiter && endsWithDelimiter
}

// isNoResult recognizes an empty cell, also as R, pandas and databases write it.
func (w *Wide) isNoResult(cell []byte) bool {
	cell = bytes.TrimSpace(cell)
	return len(cell) == 0 || convert.IsNullWord(cell) || slices.Contains(w.Sent.Dialect.Null, string(cell))
}

// isNull applies the file's own rule for quotes, which must not hold for the constants.
func (w *Wide) isNull(ch *csvscan.Chunk, f csvscan.Field) bool {
	d, cell := &w.Sent.Dialect, ch.Bytes(f)
	bare := !f.Quoted() || d.QuotedNull == quotedNullAll
	if len(cell) == 0 {
		return bare
	}
	return (bare || d.QuotedNull == quotedNullWords) && slices.Contains(d.Null, string(cell))
}
