package csvscan

import "math/bits"

// scanFast scans records from pos until one is faulty, incomplete, too long or too wide, and returns that record's
// position for scanRecord. It jumps from separator to separator and reads only the first byte of an unquoted field, the
// one place where a quote is significant.
func (s *Scanner) scanFast(c *Chunk, pos int) int {
	f := fastScan{s: s, data: c.Data, fields: c.Fields[:cap(c.Fields)], n: len(c.Fields), pos: pos}
	f.first, f.start = f.n, pos
	f.seek(pos)
	f.run(c)
	c.Fields = f.fields[:f.first]
	return f.pos
}

// fastScan is the state of scanFast.
type fastScan struct {
	s      *Scanner
	data   []byte
	fields []Field // preallocated from the index's separator count
	n      int     // fields so far
	first  int     // index of the current record's first field
	pos    int     // start of the current record
	start  int     // start of the current field
	word   int     // current word of index.ends
	ends   uint64  // unconsumed bits of that word
	lines  int64   // line ends within this record's quotes
}

// seek skips the separators before p.
func (f *fastScan) seek(p int) {
	f.word, f.ends = p/block, 0
	if f.word < len(f.s.index.ends) {
		f.ends = f.s.index.ends[f.word] &^ (1<<(p%block) - 1)
	}
}

// run is the hot loop. It caches the position in locals and writes it back only at record ends and quoted fields; going
// through memory takes 50% longer.
func (f *fastScan) run(c *Chunk) {
	data, words, fields := f.data, f.s.index.ends, f.fields
	delimiter, quote, quoting := f.s.dialect.Delimiter, f.s.dialect.Quote, f.s.dialect.Quote != 0
	special := max(quote, ' ') // letters and digits are greater, so most fields take one comparison
	n, start, word, ends := f.n, f.start, f.word, f.ends
	for {
		for ends == 0 {
			if word++; word >= len(words) {
				return
			}
			ends = words[word]
		}

		p := word*block + bits.TrailingZeros64(ends)
		if b := data[start]; b <= special && (b == quote || b == ' ') && quoting {
			f.n, f.start, f.word, f.ends = n, start, word, ends
			if p = f.scanQuoted(p); p < 0 {
				return
			}
			word, ends = f.word, f.ends
		} else {
			fields[n] = Field{uint32(start), uint32(p)}
		}

		n++
		ends &= ends - 1
		if data[p] == delimiter {
			start = p + 1
			continue
		}

		f.n, f.word, f.ends = n, word, ends
		if !f.endRecord(c, p) || len(c.Records) == f.s.maxRecords {
			return
		}
		n, start, word, ends = f.n, f.start, f.word, f.ends
	}
}

// scanQuoted scans the quoted field at f.start, seeks to the separator after it and returns its position. It returns -1
// if the field needs the slow path. A field that merely begins with a space ends at the next separator.
func (f *fastScan) scanQuoted(separator int) int {
	data, flags := f.data, uint32(flagQuoted)
	if data[f.start] != f.s.dialect.Quote {
		if data[f.s.skipPadding(data[:separator], f.start)] == f.s.dialect.Quote {
			return -1
		}
		f.fields[f.n] = Field{uint32(f.start), uint32(separator)}
		return separator
	}
	if f.s.dialect.Escape != f.s.dialect.Quote {
		return -1
	}

	for from := f.start + 1; ; {
		q := f.s.index.nextQuote(from, len(data))
		if q+1 >= len(data) {
			return -1
		}
		if data[q+1] == f.s.dialect.Quote {
			flags, from = flagQuoted|flagEscaped, q+2
			continue
		}
		if b := data[q+1]; b != f.s.dialect.Delimiter && b != '\n' && b != '\r' {
			return -1
		}

		f.fields[f.n] = Field{uint32(f.start + 1), uint32(q) | flags}
		if separator < q {
			f.lines += countLines(data[f.start+1 : q])
		}
		f.seek(q + 1)
		return q + 1
	}
}

// endRecord emits the record that ends at p. It returns false if the line end may be incomplete or the record exceeds a
// limit or must be split.
func (f *fastScan) endRecord(c *Chunk, p int) bool {
	next := p + 1
	if f.data[p] == '\r' {
		if next >= len(f.data) {
			return false
		}
		if f.data[next] == '\n' {
			next++
			f.seek(next)
		}
	}

	if p-f.pos > f.s.limit || f.n-f.first > MaxFields || f.lines > 0 && f.s.splits(f.data, f.pos, p) {
		return false
	}

	if s := f.s; p > f.pos { // like emit, but builds the record in place
		c.Records = append(c.Records, Record{})
		r := &c.Records[len(c.Records)-1]
		r.Offset, r.Line, r.Span = s.offset+int64(f.pos), s.line, int64(next-f.pos)
		r.Start, r.End, r.First, r.Fields = uint32(f.pos), uint32(p), uint32(f.first), uint32(f.n-f.first)
		s.line, s.keepEmpty = s.line+1+f.lines, s.dialect.EmptyRecords
	} else {
		s.emit(c, Record{Start: uint32(p), End: uint32(p), First: uint32(f.first), Fields: 1}, next, 1)
		if !s.keepEmpty {
			f.n = f.first // a blank line
		}
	}
	f.pos, f.start, f.first, f.lines = next, next, f.n, 0
	return true
}
