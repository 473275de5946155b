package convert

import (
	"bytes"
	"slices"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/batch"
)

// rowRef is a well-formed record.
type rowRef struct {
	record int32
	first  uint32 // its first field in the chunk
}

// checker finds the well-formed records of a chunk.
type checker struct {
	refs  []rowRef
	cells []csvscan.Field
}

func (k *checker) rows(ch *csvscan.Chunk, width int, rules *Rules, rejects *[]Reject) []rowRef {
	k.refs = slices.Grow(k.refs[:0], len(ch.Records))
	isFaulty := func(c csvscan.Column) bool {
		return c.Len() != len(ch.Records) || c.Longest > rules.MaxCell && rules.MaxCell > 0
	}
	if len(ch.Columns) != width || slices.ContainsFunc(ch.Columns, isFaulty) {
		ch.JoinColumns() // so the rows of a chunk that stays columnar are all its records
	}
	dirty := (ch.NUL && bytes.IndexByte(ch.Data, 0) >= 0) || (ch.High && !batch.IsUTF8(ch.Data))
	if !dirty {
		k.refs = leadingRows(k.refs, ch.Records, width, rules.MaxCell)
	}
	for i := len(k.refs); i < len(ch.Records); i++ {
		rec := &ch.Records[i]
		if rec.Fault != csvscan.NoFault {
			*rejects = append(*rejects, Reject{Record: int32(i), Column: -1, Fault: rec.Fault})
			continue
		}
		if why := form(ch, rec, width, dirty, rules); why != OK {
			*rejects = append(*rejects, Reject{Record: int32(i), Column: -1, Reason: why})
			continue
		}
		k.refs = append(k.refs, rowRef{int32(i), rec.First})
	}
	return k.refs
}

// leadingRows returns the records up to the first that needs a closer look. refs must have the capacity for all.
func leadingRows(refs []rowRef, records []csvscan.Record, width, maxCell int) []rowRef {
	refs = refs[:len(records)]
	for i := range records {
		rec := &records[i]
		if rec.Fault != csvscan.NoFault || int(rec.Fields) != width || int(rec.End-rec.Start) > maxCell && maxCell > 0 {
			return refs[:i]
		}
		refs[i] = rowRef{int32(i), rec.First}
	}
	return refs
}

// column returns one field of each row, and the text that they lie in. The result is valid until the next call of
// column or columns.
func (k *checker) column(ch *csvscan.Chunk, rows []rowRef, field int) (data []byte, _ []csvscan.Field) {
	if ch.IsColumnar() {
		cells := ch.Columns[field].Expand(&k.cells)
		return cells.Text, cells.Fields
	}
	cells, fields := slices.Grow(k.cells[:0], len(rows))[:len(rows)], ch.Fields
	for i, row := range rows {
		cells[i] = fields[int(row.first)+field]
	}
	k.cells = cells
	return ch.Data, cells
}

// columns is like column, but joins adjacent fields with their delimiters.
func (k *checker) columns(ch *csvscan.Chunk, rows []rowRef, first, last uint32) []csvscan.Field {
	cells, fields := slices.Grow(k.cells[:0], len(rows))[:len(rows)], ch.Fields
	for i, row := range rows {
		from, to := fields[row.first+first], fields[row.first+last]
		cells[i] = csvscan.NewField(int(from.Start), int(to.End()), from.Quoted())
	}
	k.cells = cells
	return cells
}

func form(ch *csvscan.Chunk, rec *csvscan.Record, width int, dirty bool, rules *Rules) Reason {
	switch {
	case dirty && bytes.IndexByte(ch.Raw(rec), 0) >= 0:
		return HoldsNUL
	case dirty && !batch.IsUTF8(ch.Raw(rec)):
		return InvalidUTF8
	case int(rec.Fields) < width:
		return FieldsFew
	case int(rec.Fields) > width && !(rules.Ends && ch.EndsWithDelimiter(rec, width)):
		return FieldsMany
	case tooLong(ch, rec, rules.MaxCell):
		return CellTooLong
	}
	return OK
}

// tooLong reports whether a field exceeds the limit.
func tooLong(ch *csvscan.Chunk, rec *csvscan.Record, limit int) bool {
	return limit > 0 && int(rec.End-rec.Start) > limit &&
		slices.ContainsFunc(ch.Row(rec), func(f csvscan.Field) bool { return len(ch.Bytes(f)) > limit })
}
