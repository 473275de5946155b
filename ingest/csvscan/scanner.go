package csvscan

import (
	"bytes"
	"io"
	"slices"
)

// Dialect defines a file's structural characters.
type Dialect struct {
	Delimiter byte
	Quote     byte // 0: no quoting
	Escape    byte // the quote itself (doubled quotes) or another byte such as a backslash; 0 means Quote
	// EmptyRecords makes an empty line after the first record a record of one empty field instead of a blank line.
	EmptyRecords bool
	// PaddedQuotes ignores spaces before an opening quote and after a closing one.
	PaddedQuotes bool
	// EOFMark ignores Ctrl-Z at the end of the input.
	EOFMark bool
}

// Scanner reads records. Create one with New.
type Scanner struct {
	r            io.Reader
	dialect      Dialect
	limit        int // record limit
	target       int // bytes to buffer before scanning
	tail         []byte
	offset       int64 // input offset of the first unconsumed byte
	line         int64 // line number at offset
	eof          bool
	readErr      error
	tooLong      bool // the next line exceeds the record limit
	index        index
	stretch      stretch
	slowPathOnly bool // disables scanFast

	keepEmpty  bool // set to EmptyRecords after the first record
	maxRecords int  // per chunk

	split      func(raw []byte, line int64) bool // see SplitWhen
	literalEnd int64                             // quotes before this input offset are data
	padded     Occurrences
	eofMarks   int // trimmed, but not yet accounted for
}

// New returns a Scanner over r. limit is the record limit, 0 for DefaultRecordLimit.
func New(r io.Reader, d Dialect, limit int) *Scanner {
	s := new(Scanner)
	s.Restart(r, d, limit)
	return s
}

// Restart makes s what New returns, but keeps its memory.
func (s *Scanner) Restart(r io.Reader, d Dialect, limit int) {
	if limit <= 0 {
		limit = DefaultRecordLimit
	}
	if d.Escape == 0 {
		d.Escape = d.Quote
	}
	*s = Scanner{
		r: r, dialect: d, limit: limit, target: minChunkBytes, line: 1, maxRecords: MaxRecords,
		tail: s.tail[:0], index: index{ends: s.index.ends, quotes: s.index.quotes, lines: s.index.lines},
		stretch: s.stretch,
	}
}

// Plain disables the fast path and SIMD, as a reference for differential tests.
func (s *Scanner) Plain() { s.slowPathOnly, s.index.scalar = true, true }

// Offset returns the input offset after the last record returned.
func (s *Scanner) Offset() int64 { return s.offset }

// Next fills c with the next records. At the end of the input, every call returns io.EOF and an empty chunk. A read
// error is returned unwrapped, after the complete records that precede it; a partial record is dropped.
func (s *Scanner) Next(c *Chunk) error {
	c.reset()
	c.Data = append(c.Data[:0], s.tail...)
	s.tail = s.tail[:0]
	want := s.target
	for {
		c.Data = s.trimEOFMarks(s.fill(c.Data, want))
		used := s.scan(c)
		if used == 0 && s.tooLong {
			return s.skipLongLine(c)
		}
		if used > 0 || s.eof {
			return s.finish(c, used)
		}
		// No complete record yet. The loop terminates because limit+2 bytes suffice to accept or reject any record.
		want = max(len(c.Data)+1, min(2*len(c.Data), s.limit+2))
	}
}

// finish moves the unscanned rest to the next chunk and adapts the chunk size to hold about targetRecords records.
func (s *Scanner) finish(c *Chunk, used int) error {
	s.tail = append(s.tail[:0], c.Data[used:]...)
	c.Data = c.Data[:used]
	if len(s.tail) == 0 {
		c.BlankBytes += int64(s.eofMarks)
		used, s.eofMarks = used+s.eofMarks, 0
	}
	s.offset += int64(used)
	if n := len(c.Records); n > 0 {
		s.target = used / n * min(s.maxRecords, targetRecords)
		if f := len(c.Fields); f > maxChunkFields { // short cells: a field takes more memory than its bytes
			s.target = min(s.target, used/1024*(maxChunkFields/1024)/(f/1024)*1024)
		}
		s.target = min(max(s.target, minChunkBytes), maxChunkBytes)
	}

	switch {
	case used > 0:
		return nil
	case s.readErr != nil:
		return s.readErr
	}
	return io.EOF
}

// initialBufferBytes is the initial capacity of a chunk.
const initialBufferBytes = 16 << 10

// fill reads until data has want bytes or the input ends.
func (s *Scanner) fill(data []byte, want int) []byte {
	want = max(want, len(data))
	for empty := 0; len(data) < want && !s.eof; {
		if len(data)+Padding >= cap(data) { // grow gradually: many files are small
			size := max(8*(int(min(s.offset, maxChunkBytes))+len(data)), initialBufferBytes)
			data = append(make([]byte, 0, min(want+want/16, size)+Padding), data...)
		}

		n, err := s.r.Read(data[len(data):min(want, cap(data)-Padding)])
		data = data[:len(data)+n]
		if empty++; n > 0 {
			empty = 0
		}
		if err == nil && empty > 100 {
			err = io.ErrNoProgress
		}
		if err != nil {
			s.eof = true
			if err != io.EOF {
				s.readErr = err
			}
		}
	}
	return data
}

// final reports that no more bytes follow the data. After a read error the rest may be cut short, so it is not final.
func (s *Scanner) final() bool { return s.eof && s.readErr == nil }

// scan parses the complete records in c.Data and returns the number of bytes consumed.
func (s *Scanner) scan(c *Chunk) int {
	s.tooLong = false
	found := s.index.build(c.Data, s.dialect.Delimiter, s.dialect.Quote)
	c.High, c.NUL = found&hasHigh != 0, found&hasNUL != 0
	// The data has at most one field more than separators, and one record more than line ends.
	if n := countBits(s.index.ends) + splitSlack; cap(c.Fields) < n {
		c.Fields = make([]Field, 0, n+n/8)
	}

	c.Records = slices.Grow(c.Records, min(countBits(s.index.lines)+1, s.maxRecords))

	pos := 0
	for pos < len(c.Data) && len(c.Records) < s.maxRecords {
		if !s.slowPathOnly && !s.literal(pos) {
			if pos = s.scanFast(c, pos); pos == len(c.Data) || len(c.Records) == s.maxRecords {
				break
			}
		}
		next := s.scanRecord(c, pos)
		if next < 0 {
			break
		}
		pos = next
	}
	return pos
}

// skipLongLine turns an oversized line into a single-record chunk, retaining its prefix and discarding the rest.
func (s *Scanner) skipLongLine(c *Chunk) error {
	prefix := append([]byte(nil), c.Data[:s.limit]...)
	span := int64(0)
	data := c.Data
	for {
		_, next, ok := lineEnd(data, 0, s.final())
		if ok {
			span += int64(next)
			s.tail = append(s.tail[:0], data[next:]...)
			break
		}
		if s.eof {
			return s.readErr
		}

		carry := 0
		if data[len(data)-1] == '\r' {
			carry = 1 // perhaps the first half of a CRLF
		}

		span += int64(len(data) - carry)
		data = data[:copy(data, data[len(data)-carry:])]
		data = s.fill(data, maxChunkBytes)
	}

	c.Data = prefix
	c.Records = append(c.Records, Record{
		Offset: s.offset,
		Line:   s.line,
		Span:   span,
		End:    uint32(len(prefix)),
		Fault:  FaultTooLong,
	})
	s.offset += span
	s.line++
	return nil
}

// lineEnd returns the bounds of the first line end at or after from. The end of the input counts as one. ok is false if
// more input is needed.
func lineEnd(data []byte, from int, final bool) (end, next int, ok bool) {
	limit := len(data)
	if i := bytes.IndexByte(data[from:], '\n'); i >= 0 {
		limit = from + i
	}

	i := bytes.IndexByte(data[from:limit], '\r')
	switch {
	case i < 0 && limit == len(data):
		return limit, limit, final
	case i < 0:
		return limit, limit + 1, true
	}

	end = from + i
	switch {
	case end+1 < len(data) && data[end+1] == '\n':
		return end, end + 2, true
	case end+1 == len(data) && !final:
		return end, end + 1, false
	}
	return end, end + 1, true
}
