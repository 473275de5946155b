package csvscan

import "bytes"

// scanRecord is the slow path. It scans the record at pos and returns the position after it, or -1 if more input is
// needed or the line is too long (s.tooLong). It returns pos if the record must be scanned again, line by line.
func (s *Scanner) scanRecord(c *Chunk, pos int) int {
	data := c.Data
	first := len(c.Fields)
	count, lines, padded := 0, int64(1), false
	for start := pos; ; {
		f, stop, state := s.scanField(data, pos, start)
		switch state {
		case quoteMore:
			return s.incompleteRecord(c, pos, first)
		case quoteUnclosed:
			return s.rejectFirstLine(c, pos, first)
		case quoteStray:
			return s.rejectStrayQuote(c, pos, first, stop)
		}
		if f.Quoted() {
			lines += countLines(data[f.Start:f.End()])
			padded = padded || stop-start > int(f.End()-f.Start)+2
		}

		c.Fields = append(c.Fields, f)
		if count++; count > MaxFields {
			c.Fields = c.Fields[:first+MaxFields]
		}
		if stop < len(data) && data[stop] == s.dialect.Delimiter {
			start = stop + 1
			continue
		}

		end, next, ok := lineEnd(data[:min(len(data), stop+2)], stop, s.final())
		if !ok || (stop >= len(data) && !s.final()) {
			return s.incompleteRecord(c, pos, first)
		}
		if end-pos > s.limit {
			return s.rejectFirstLine(c, pos, first)
		}
		if lines > 1 && s.splits(data, pos, end) {
			c.Fields = c.Fields[:first]
			return pos
		}

		if padded {
			s.padded.Add(s.line)
		}
		c.Contiguous = c.Contiguous && !padded && !s.literal(pos)
		s.emit(c, Record{
			Start:  uint32(pos),
			End:    uint32(end),
			First:  uint32(first),
			Fields: uint32(count),
		}, next, lines)
		return next
	}
}

type quoteState uint8

const (
	quoteClosed quoteState = iota
	quoteMore
	quoteUnclosed
	quoteStray
)

// scanQuoted scans the quoted field at start. after is the position following the closing quote and its padding.
func (s *Scanner) scanQuoted(data []byte, start int) (f Field, after int, state quoteState) {
	from, escaped := start+1, uint32(0)
	for {
		i := s.nextQuoteOrEscape(data, from)
		if i < 0 {
			if s.final() {
				return f, 0, quoteUnclosed
			}
			return f, 0, quoteMore
		}

		after = s.skipPadding(data, i+1)
		switch {
		case data[i] != s.dialect.Quote: // escape sequence
			escaped, from = flagEscaped, i+2
			continue
		case after >= len(data):
			if !s.final() {
				return f, 0, quoteMore
			}
		case data[i+1] == s.dialect.Quote && s.dialect.Escape == s.dialect.Quote:
			escaped, from = flagEscaped, i+2
			continue
		case data[after] != s.dialect.Delimiter && data[after] != '\n' && data[after] != '\r':
			return f, i + 1, quoteStray
		}
		return Field{uint32(start + 1), uint32(i) | flagQuoted | escaped}, after, quoteClosed
	}
}

// nextQuoteOrEscape returns the position of the next quote or escape byte, or -1.
func (s *Scanner) nextQuoteOrEscape(data []byte, from int) int {
	if from >= len(data) {
		return -1
	}

	i := s.index.nextQuote(from, len(data))
	if s.dialect.Escape != s.dialect.Quote {
		if j := bytes.IndexByte(data[from:i], s.dialect.Escape); j >= 0 {
			return from + j
		}
	}
	if i == len(data) {
		return -1
	}
	return i
}

// incompleteRecord requests more input by returning -1, unless the record already exceeds the limit.
func (s *Scanner) incompleteRecord(c *Chunk, pos, first int) int {
	if len(c.Data)-pos > s.limit+1 {
		return s.rejectFirstLine(c, pos, first)
	}
	c.Fields = c.Fields[:first]
	return -1
}

// rejectFirstLine rejects the first line of the record at pos, for an unclosed quote or for its length.
func (s *Scanner) rejectFirstLine(c *Chunk, pos, first int) int {
	c.Fields = c.Fields[:first]
	end, next, _ := lineEnd(c.Data, pos, s.final())
	if end-pos > s.limit {
		s.tooLong = true
		return -1
	}
	s.emit(c, Record{Start: uint32(pos), End: uint32(end), First: uint32(first), Fault: FaultUnclosedQuote}, next, 1)
	return next
}

// rejectStrayQuote rejects everything from pos to the end of the line containing stray.
func (s *Scanner) rejectStrayQuote(c *Chunk, pos, first, stray int) int {
	end, next, ok := lineEnd(c.Data, stray, s.final())
	if !ok {
		return s.incompleteRecord(c, pos, first)
	}
	if end-pos > s.limit {
		return s.rejectFirstLine(c, pos, first)
	}
	c.Fields = c.Fields[:first]
	lines := 1 + countLines(c.Data[pos:stray])
	if lines > 1 && s.splits(c.Data, pos, end) {
		return pos
	}
	s.emit(c, Record{Start: uint32(pos), End: uint32(end), First: uint32(first), Fault: FaultStrayQuote}, next, lines)
	return next
}

// emit adds a record that ends before next, or counts a blank line.
func (s *Scanner) emit(c *Chunk, r Record, next int, lines int64) {
	r.Offset = s.offset + int64(r.Start)
	r.Span = int64(next) - int64(r.Start)
	r.Line = s.line
	s.line += lines
	if r.End == r.Start && r.Fault == NoFault && !s.keepEmpty {
		c.Blank++
		c.BlankBytes += r.Span
		c.Fields = c.Fields[:r.First]
		return
	}
	s.keepEmpty = s.dialect.EmptyRecords
	c.Records = append(c.Records, r)
}

// Lines counts the physical lines in a raw record.
func Lines(raw []byte) int64 { return 1 + countLines(raw) }

// countLines counts the line ends in a span: LF, CRLF and lone CR.
func countLines(b []byte) int64 {
	n := int64(0)
	if len(b) >= 32 && bytes.IndexByte(b, '\r') < 0 {
		return int64(bytes.Count(b, []byte{'\n'}))
	}
	for i, x := range b {
		if x == '\n' || x == '\r' && (i+1 == len(b) || b[i+1] != '\n') {
			n++
		}
	}
	return n
}
