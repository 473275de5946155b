package dialect

// Two kinds of escapes stand outside quotes. The TSV of MySQL, PostgreSQL and Assay has \N, \t, \n, \r and \\. CSV for
// spreadsheets, which has a byte order mark, guards what would run as a formula with an apostrophe.

import (
	"bytes"
	"strings"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/spreadsheet"
)

const (
	escapeLetters = `tnr\`
	escapedBytes  = "\t\n\r\\"
	escapedNull   = `\N`
)

func (c *Config) literal() bool { return c.Verbatim || c.Options.EscapesResolved || c.Container.Sheet }

// detectBackslashes requires a \N as proof, because C:\temp looks like an escape too.
func (g *detector) detectBackslashes(r *reading) {
	declared := g.dialect.Backslashes != nil || g.opts.Escape != "" || g.opts.Null != nil || g.cfg.literal()
	at := bytes.IndexByte(g.head, '\\')
	if declared || at < 0 || bytes.HasPrefix(g.head[at:], []byte(`\.`)) || g.dialect.Delimiter != "\t" {
		return
	}

	nulls := false
	for cell := range bytes.FieldsFuncSeq(g.head, func(c rune) bool { return c == '\t' || c == '\n' || c == '\r' }) {
		if string(cell) == escapedNull {
			nulls = true
		} else if hasStrayBackslash(cell) {
			return
		}
	}

	line := g.baseLine + csvscan.Lines(g.head[:at])
	if !nulls || r.quoted.Count > 0 {
		g.warn("line %d: backslashes were read as data; declare backslashes=1 if they are escapes", line)
		return
	}
	g.dialect.Backslashes = new(true)
	g.decide("backslashes", "1", line, "backslashes=0", `\N was read as NULL, and other backslashes as escapes`)
}

func hasStrayBackslash(cell []byte) bool {
	for {
		_, rest, _ := bytes.Cut(cell, []byte{'\\'})
		if len(rest) == 0 {
			return false // the head may end within an escape
		}
		if strings.IndexByte(escapeLetters+".", rest[0]) < 0 { // \. ends a COPY
			return true
		}
		cell = rest[1:]
	}
}

// resolveBackslashes appends the values to the chunk, so that rejects keep their original lines.
func resolveBackslashes(ch *csvscan.Chunk, width int) {
	for i := range ch.Records {
		rec := &ch.Records[i]
		if rec.Fault != csvscan.NoFault {
			continue
		}
		row := ch.Row(rec)
		for j, f := range row[:min(len(row), width)] {
			switch cell, start := ch.Bytes(f), len(ch.Data); {
			case len(cell) == 0 || string(cell) == escapedNull:
				row[j] = csvscan.NewField(int(f.Start), int(f.Start), len(cell) == 0)
			case !f.Quoted() && bytes.IndexByte(cell, '\\') >= 0:
				ch.Data = appendUnescaped(ch.Data, cell)
				row[j] = csvscan.NewField(start, len(ch.Data), true)
			default:
				continue
			}
			ch.Contiguous = false
		}
	}
}

func appendUnescaped(dst, cell []byte) []byte {
	for i := 0; i < len(cell); i++ {
		c := cell[i]
		if c == '\\' && i+1 < len(cell) {
			if k := strings.IndexByte(escapeLetters, cell[i+1]); k >= 0 {
				c = escapedBytes[k]
				i++
			}
		}
		dst = append(dst, c)
	}
	return dst
}

// removeGuards removes the apostrophes before formulas.
func (n *Normalizer) removeGuards(ch *csvscan.Chunk) {
	if bytes.IndexByte(ch.Data, '\'') < 0 {
		return
	}
	for i := range ch.Records {
		rec := &ch.Records[i]
		if rec.Fault != csvscan.NoFault {
			continue
		}
		row := ch.Row(rec)
		for j, f := range row {
			if cell := ch.Bytes(f); len(cell) > 1 && cell[0] == '\'' && spreadsheet.NeedsApostrophe(cell) {
				row[j].Start++
				ch.Contiguous = false
				n.seen.guarded.Add(rec.Line)
			}
		}
	}
}
