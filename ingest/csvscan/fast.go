package csvscan

import (
	"math/bits"
	"slices"
)

// scanFast scans records from pos until one is irregular, incomplete, too long or too wide, and returns that record's
// position for scanRecord. It works on the bitmaps in separate passes, so that no branch depends on the length of a
// field (Langdale and Lemire, "Parsing Gigabytes of JSON per Second", 2019).
func (s *Scanner) scanFast(c *Chunk, pos int) int {
	r := &s.stretch
	count := r.find(&s.index, pos, &s.dialect)
	if count == 0 {
		return pos
	}

	c.Fields = slices.Grow(c.Fields, count+splitSlack)
	fields := c.Fields[len(c.Fields):][:count+splitSlack]
	splitFields(fields, r.separators, uint32(r.word*block), uint32(pos))
	if r.quoted {
		r.unquote(fields)
	}
	return s.emitRecords(c, pos)
}

// stretch is a part of a chunk in which quotes enclose whole fields and no line ends. Its slices have one element per
// word of the index.
type stretch struct {
	word       int      // the first one
	separators []uint64 // those outside quotes
	opening    []uint64 // quotes that open a field, and the second of each doubled quote
	before     []uint32 // separators in earlier words
	quoted     bool     // opening may have set bits
}

// find makes r the longest stretch that starts with the record at pos, and returns its number of separators.
func (r *stretch) find(x *index, pos int, d *Dialect) (count int) {
	r.word, r.quoted = pos/block, false
	ends := x.ends[r.word:]
	n := len(ends)
	separators, opening := slices.Grow(r.separators[:0], n)[:n], slices.Grow(r.opening[:0], n)[:n]
	before := slices.Grow(r.before[:0], n)[:n]

	// Carried from word to word: whether its first byte starts a field, follows a closing quote, or is inside quotes.
	starts, closed, inside := uint64(1)<<(pos%block), uint64(0), uint64(0)
	mask := -starts
	for w, found := range ends {
		var opens, irregular uint64
		found &= mask
		if quotes := x.quotes[r.word+w] & mask; quotes|closed|inside != 0 && d.Quote != 0 {
			inside ^= prefixXOR(quotes)
			found &^= inside
			closes := quotes &^ inside
			opens, closed = quotes&inside, closed|closes<<1
			irregular = opens&^(found<<1|starts|closed) | closed&^(found|opens) | x.lines[r.word+w]&inside
			if d.Escape != d.Quote {
				irregular |= quotes
			}

			regular := irregular&-irregular - 1
			found, opens = found&regular, opens&regular
			closed, inside, r.quoted = closes>>63, -(inside >> 63), true
		}

		separators[w], opening[w], before[w] = found, opens, uint32(count)
		count += bits.OnesCount64(found)
		if irregular != 0 {
			n = w + 1
			break
		}
		starts, mask = found>>63, ^uint64(0)
	}
	r.separators, r.opening, r.before = separators[:n], opening[:n], before[:n]
	return count
}

// prefixXOR sets the bits from each odd set bit of x up to, but excluding, the next one.
func prefixXOR(x uint64) uint64 {
	x ^= x << 1
	x ^= x << 2
	x ^= x << 4
	x ^= x << 8
	x ^= x << 16
	return x ^ x<<32
}

// splitSlack is the number of elements that splitFields may overwrite after the last field.
const splitSlack = 13

// splitScalar writes one field per separator. The bitmap begins at offset base, and the first field at start.
func splitScalar(fields []Field, separators []uint64, base, start uint32) {
	n := 0
	for _, word := range separators {
		for ; word != 0; word &= word - 1 {
			end := base + uint32(bits.TrailingZeros64(word))
			fields[n] = Field{start, end}
			n, start = n+1, end+1
		}
		base += block
	}
}

// unquote strips and flags the quoted fields. It may also touch the incomplete field after the last separator.
func (r *stretch) unquote(fields []Field) {
	for w, opens := range r.opening {
		for ; opens != 0; opens &= opens - 1 {
			f := &fields[int(r.before[w])+bits.OnesCount64(r.separators[w]&(opens^(opens-1)))]
			if f.Quoted() {
				f.end |= flagEscaped
			} else {
				*f = Field{f.Start + 1, (f.end - 1) | flagQuoted}
			}
		}
	}
}

// emitRecords groups the fields of the stretch into records and returns the position after the last one. The empty
// field between a CR and its LF belongs to no record.
func (s *Scanner) emitRecords(c *Chunk, pos int) int {
	r, data, base := &s.stretch, c.Data, uint32(len(c.Fields))
	first := base
words:
	for w, separators := range r.separators {
		for lines := s.index.lines[r.word+w] & separators; lines != 0; lines &= lines - 1 {
			through := lines ^ (lines - 1)
			next := (r.word+w)*block + bits.OnesCount64(through)
			end, last := next-1, base+r.before[w]+uint32(bits.OnesCount64(separators&through))
			if end < pos { // the LF of a CRLF
				first = last
				continue
			}
			if data[end] == '\r' {
				if next == len(data) {
					break words
				}
				if data[next] == '\n' {
					next++
				}
			}

			n := len(c.Records)
			switch {
			case end-pos > s.limit || last-first > MaxFields || n == s.maxRecords:
				break words
			case end == pos || n == cap(c.Records):
				s.emit(c, Record{Start: uint32(pos), End: uint32(end), First: first, Fields: last - first}, next, 1)
			default: // like emit, but builds the record in place
				c.Records = c.Records[:n+1]
				rec := &c.Records[n]
				rec.Offset, rec.Line, rec.Span, rec.Fault = s.offset+int64(pos), s.line, int64(next-pos), NoFault
				rec.Start, rec.End, rec.First, rec.Fields = uint32(pos), uint32(end), first, last-first
				s.line, s.keepEmpty = s.line+1, s.dialect.EmptyRecords
			}
			pos, first = next, last
		}
	}
	c.Fields = c.Fields[:first]
	return pos
}
