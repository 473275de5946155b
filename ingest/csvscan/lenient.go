package csvscan

import "bytes"

// eofMark is Ctrl-Z, with which DOS programs end a text file.
const eofMark = "\x1a"

// Occurrences counts the records that share a trait.
type Occurrences struct {
	Count int64
	Line  int64 // of the first
}

// Add counts the record at a line.
func (o *Occurrences) Add(line int64) {
	if o.Count++; o.Count == 1 {
		o.Line = line
	}
}

// PaddedQuotes returns the records so far that had spaces around a quoted field.
func (s *Scanner) PaddedQuotes() Occurrences { return s.padded }

// SplitWhen installs a test for records that span several lines. If it returns true, the quotes that join the lines are
// data, and each line becomes a record. It is called once per record, in file order.
func (s *Scanner) SplitWhen(test func(raw []byte, line int64) bool) { s.split = test }

// splits applies the SplitWhen test to the multi-line record data[pos:end].
func (s *Scanner) splits(data []byte, pos, end int) bool {
	if s.split == nil || !s.split(data[pos:end], s.line) {
		return false
	}
	s.literalEnd = s.offset + int64(end)
	return true
}

// literal reports whether pos lies in a record that is being split.
func (s *Scanner) literal(pos int) bool { return s.offset+int64(pos) < s.literalEnd }

// skipPadding returns the position after the spaces at pos, if the dialect allows them around quotes.
func (s *Scanner) skipPadding(data []byte, pos int) int {
	for s.dialect.PaddedQuotes && pos < len(data) && data[pos] == ' ' {
		pos++
	}
	return pos
}

// scanField scans the field at start of the record at pos. after is the position of the separator that ends it.
func (s *Scanner) scanField(data []byte, pos, start int) (f Field, after int, state quoteState) {
	open := s.skipPadding(data, start)
	if s.dialect.Quote != 0 && open < len(data) && data[open] == s.dialect.Quote && !s.literal(pos) {
		f, after, state = s.scanQuoted(data, open)

		// After spaces, a quote that does not close properly is data, as RFC 4180 readers have it.
		closes := state == quoteClosed && after-pos <= s.limit
		mayClose := state == quoteMore && len(data)-pos <= s.limit+1
		if open == start || closes || mayClose {
			return f, after, state
		}
	}

	after = s.index.nextEnd(start, len(data))
	return Field{uint32(start), uint32(after)}, after, quoteClosed
}

// trimEOFMarks removes the marks at the end of the input. finish accounts for them.
func (s *Scanner) trimEOFMarks(data []byte) []byte {
	if !s.dialect.EOFMark || !s.final() {
		return data
	}
	text := bytes.TrimRight(data, eofMark)
	s.eofMarks += len(data) - len(text)
	return text
}

// Resize pads a record with empty fields, or drops its last ones.
func (c *Chunk) Resize(r *Record, width int) {
	if row := c.Row(r); len(row) < width {
		r.First = uint32(len(c.Fields))
		c.Fields = append(c.Fields, row...)
		for range width - len(row) {
			c.Fields = append(c.Fields, Field{r.End, r.End})
		}
	}
	r.Fields, c.Contiguous = uint32(width), false
}

// TrimSpaces removes the spaces around every unquoted field.
func (c *Chunk) TrimSpaces() {
	for i := range c.Fields {
		f := &c.Fields[i]
		if f.Quoted() {
			continue
		}
		for f.Start < f.end && c.Data[f.Start] == ' ' {
			f.Start++
		}
		for f.Start < f.end && c.Data[f.end-1] == ' ' {
			f.end--
		}
	}
	c.Contiguous = false
}

// ReserveWidth limits the records per chunk, so that a chunk stays small even if all are resized to width fields.
func (s *Scanner) ReserveWidth(width int) {
	s.maxRecords = min(MaxRecords, max(1, 2*maxChunkFields/width))
}

// EndsWithDelimiter reports whether a record has one field more than width, and that field is empty and unquoted.
func (c *Chunk) EndsWithDelimiter(r *Record, width int) bool {
	row := c.Row(r)
	return int(r.Fields) == width+1 && len(row) > width && row[width].Key() == 0
}
