package dialect

import (
	"bytes"

	"github.com/assaydb/assay/ingest/csvscan"
)

// raggedPolicy says what becomes of records that lack their last cells, or have empty cells in excess. Many such
// records are a habit of the writer. A few are damage, such as a lost delimiter or a truncated line.
type raggedPolicy uint8

const (
	raggedUndecided raggedPolicy = iota // rejected, until a chunk has many
	raggedNever
	raggedIfAligned // resized if the cells suit their columns
	raggedAlways
)

// raggedRun is the number of consecutive ragged records that prove a habit. Excel decides per block of 16.
const raggedRun = 8

func (g *detector) detectRagged() {
	switch declared := g.dialect.Ragged; {
	case isSet(declared):
		g.ragged = raggedAlways
	case declared != nil || g.cfg.Corrections:
		g.ragged = raggedNever
	default:
		data := g.chunk
		data.Records = data.Records[min(g.headerRecords(), len(data.Records)):]
		if g.provesRagged(&data) {
			g.ragged, g.dialect.Ragged = raggedIfAligned, new(true)
		}
	}
}

// provesRagged reports whether a tenth of a chunk's records, or a run of them, are ragged but otherwise sound.
func (l *layout) provesRagged(ch *csvscan.Chunk) bool {
	n, run := 0, 0
	for i := range ch.Records {
		rec := &ch.Records[i]
		if l.hasWidth(ch, rec) || !l.resizable(ch, rec) || isBlank(ch, rec, true) || !l.aligned(ch, rec) {
			run = 0
			continue
		}
		if n, run = n+1, run+1; run == raggedRun {
			return true
		}
	}
	return n >= 2 && 10*n >= len(ch.Records)
}

// hasWidth reports whether a record can be converted as it is.
func (l *layout) hasWidth(ch *csvscan.Chunk, rec *csvscan.Record) bool {
	return int(rec.Fields) == len(l.names) || l.trailingDelimiter && ch.EndsWithDelimiter(rec, len(l.names))
}

// resizable reports whether a record can be given the table's width without losing a cell.
func (l *layout) resizable(ch *csvscan.Chunk, rec *csvscan.Record) bool {
	if rec.Fault != csvscan.NoFault || rec.Fields > csvscan.MaxFields {
		return false
	}
	row := ch.Row(rec)
	return blankFields(ch, row[min(len(l.names), len(row)):], true)
}

// aligned reports whether the cells of a ragged record appear to be in their own columns.
func (l *layout) aligned(ch *csvscan.Chunk, rec *csvscan.Record) bool {
	row, width := ch.Row(rec), len(l.names)
	for j, f := range row[:min(width, len(row))] {
		if !l.profile[j].admits(ch.Bytes(f)) {
			return false
		}
	}

	first := ch.Bytes(row[0])
	switch {
	case len(row) > width: // an unquoted delimiter pushes a cell into the last column
		kind := kindOf(string(ch.Bytes(row[width-1])))
		return kind <= kindPlaceholder || l.profile[width-1].counts[kind] > 0
	case len(row) == 1: // a key, not a heading or a note
		kind := kindOf(string(first))
		return kind != kindWord && kind == l.profile[0].kind && l.otherDelimiter(first) == ""
	}
	return !bytes.HasPrefix(first, []byte("# "))
}

// otherDelimiter returns a delimiter that would give a line the table's width, or "".
func (l *layout) otherDelimiter(raw []byte) string {
	for i := range len(delimiters) {
		d := delimiters[i : i+1]
		if d != l.dialect.Delimiter && len(l.names) > 1 && bytes.Count(raw, []byte(d)) == len(l.names)-1 {
			return d
		}
	}
	return ""
}

// resize repairs a record of another width if the policy allows it. Otherwise the converter will reject it.
func (n *Normalizer) resize(ch *csvscan.Chunk, rec *csvscan.Record) {
	width, fields := len(n.names), int(rec.Fields)
	likeHeader := fields > width && (fields == len(n.header.cells) || fields == width+1 && n.trailingDelimiter)
	repair := n.resizable(ch, rec) &&
		(likeHeader || n.policy == raggedAlways || n.policy == raggedIfAligned && n.aligned(ch, rec))

	switch {
	case rec.Fault == csvscan.FaultTooLong:
	case rec.Fault != csvscan.NoFault:
		n.seen.badQuotes.Add(rec.Line)
	case repair && fields < width:
		n.seen.padded.Add(rec.Line)
		if rec.Span == int64(len(ch.Raw(rec))) {
			n.seen.unfinished.Add(rec.Line)
		}
	case repair && !likeHeader:
		n.seen.trimmed.Add(rec.Line)
	case repair:
	case fields < width && n.otherDelimiter(ch.Bytes(ch.Row(rec)[0])) != "":
		n.seen.otherDelimiter.Add(rec.Line)
	case n.resizable(ch, rec):
		n.seen.ragged.Add(rec.Line)
	default:
		n.seen.wide.Add(rec.Line)
	}
	if repair {
		ch.Resize(rec, width)
	}
}
