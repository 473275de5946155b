package jsonscan

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/errs"
)

// Config configures a Scanner.
type Config struct {
	LineBytes int      // longest line; 0 for csvscan.DefaultRecordLimit
	MaxKeys   int      // maximum distinct keys
	Keys      []string // keys known in advance, in order
	Point     byte     // decimal separator to write numbers with; 0 means '.'

	// Nested decides how to treat objects and arrays under a key. Nil refuses them all.
	Nested func(key string) Nesting
	// Paths become further keys, from the first line that has the key at which they start.
	Paths []Path
}

// Nesting is the treatment of nested values.
type Nesting uint8

// The treatments of nested values.
const (
	Refuse Nesting = iota // objects and arrays are a fault
	Ignore                // the key is unused; only its syntax is checked
	AsJSON                // every value is passed on as JSON
	Accept                // objects and arrays are passed on verbatim, other values as cells
)

// maxFields bounds a chunk, which has a field for every key in every line. maxKeyBytes bounds a key that is quoted in a
// fault.
const (
	maxFields   = 128 << 10
	maxKeyBytes = 128
)

// Scanner reads JSON Lines.
type Scanner struct {
	cfg   Config
	lines *csvscan.Scanner
	in    csvscan.Chunk // of lines
	at    int           // next record of in
	err   error         // sticky error from lines
	done  int64         // offset after the last record returned

	keys   []key
	paths  []pathState
	index  map[string]int // by literal and by folded key
	row    int            // serial number of the current line
	parser lineParser
	shapes shapeTree

	refusedNested bool
}

// key is one key of the file.
type key struct {
	name    string
	nesting Nesting
	values  int64 // that are not null
	nested  int64 // objects and arrays among them
	row     int   // the last line that had it

	paths []keyPath // that start at it
	root  *pathNode // of their tree; nil without paths
}

// New returns a Scanner over UTF-8 text.
func New(r io.Reader, cfg Config) *Scanner {
	s := &Scanner{cfg: cfg, lines: csvscan.New(r, csvscan.Dialect{}, cfg.LineBytes), index: map[string]int{}}
	for _, p := range cfg.Paths {
		s.paths = append(s.paths, pathState{Path: p, place: -1})
	}
	for _, k := range cfg.Keys {
		s.add(k)
	}
	return s
}

// Over returns a new Scanner with the same configuration for other text.
func (s *Scanner) Over(r io.Reader) *Scanner { return New(r, s.cfg) }

// Plain disables the fast paths for splitting and reading lines.
func (s *Scanner) Plain() {
	s.lines.Plain()
	s.shapes.size = maxShapeBytes
}

// Width returns the number of Keys.
func (s *Scanner) Width() int { return len(s.keys) }

// RefusedNested reports whether some line has had an object or an array under a key that refuses them.
func (s *Scanner) RefusedNested() bool { return s.refusedNested }

// Keys lists the keys seen so far, in their first spelling.
func (s *Scanner) Keys() []string {
	out := make([]string, len(s.keys))
	for i, k := range s.keys {
		out[i] = k.name
	}
	return out
}

// Key returns one of the Keys.
func (s *Scanner) Key(i int) string { return s.keys[i].name }

// IsNested reports whether the values of a key so far include objects or arrays, and not as mere exceptions.
func (s *Scanner) IsNested(key int) bool { return 3*s.keys[key].nested > s.keys[key].values }

// AcceptedStrays reports whether objects or arrays were accepted under a key that turns out to hold plain values.
func (s *Scanner) AcceptedStrays() bool {
	for i, k := range s.keys {
		if k.nesting == Accept && k.nested > 0 && !s.IsNested(i) {
			return true
		}
	}
	return false
}

func (s *Scanner) nesting(name string) Nesting {
	if s.cfg.Nested == nil {
		return Refuse
	}
	return s.cfg.Nested(name)
}

// Offset returns the offset after the last record returned.
func (s *Scanner) Offset() int64 { return s.done }

// Next fills c with records of equal width: one field per known key. At the end it keeps returning io.EOF and an empty
// chunk.
func (s *Scanner) Next(c *csvscan.Chunk) error {
	c.Data, c.Fields, c.Records = c.Data[:0], c.Fields[:0], c.Records[:0]
	c.Blank, c.BlankBytes, c.High, c.NUL = 0, 0, false, false
	clear(c.FaultDetails)
	for len(c.Records) == 0 && c.Blank == 0 {
		if s.at == len(s.in.Records) && s.in.Blank == 0 {
			if s.err != nil {
				return s.err
			}
			s.at = 0
			if s.err = s.lines.Next(&s.in); s.err != nil {
				s.in.Records, s.in.Blank = s.in.Records[:0], 0
				return s.err
			}
		}
		if err := s.fill(c); err != nil {
			return err
		}
	}
	return nil
}

// fill moves lines into c until it is full or a line introduces a new key.
func (s *Scanner) fill(c *csvscan.Chunk) error {
	c.Blank, c.BlankBytes = s.in.Blank, s.in.BlankBytes
	s.done += s.in.BlankBytes
	s.in.Blank, s.in.BlankBytes = 0, 0
	c.High, c.NUL = s.in.High, s.in.NUL
	if s.at == 0 { // growing by appends would cost a small file a fifth of its time
		c.Data = slices.Grow(c.Data, len(s.in.Data))
		c.Fields = slices.Grow(c.Fields, min(len(s.in.Records)*len(s.keys), maxFields))
	}
	for ; s.at < len(s.in.Records) && (len(c.Records) == 0 || len(c.Fields)+len(s.keys) <= maxFields); s.at++ {
		known, rec := len(s.keys), s.in.Records[s.at]
		if blank(s.in.Raw(&rec)) && rec.Fault == csvscan.NoFault {
			c.Blank++
			c.BlankBytes += rec.Span
			s.done += rec.Span
			continue
		}

		data, fields := len(c.Data), len(c.Fields)
		s.record(c, &rec)
		if s.cfg.MaxKeys > 0 && len(s.keys) > s.cfg.MaxKeys {
			return errs.New(errs.Limit, "too-many-columns",
				"line %d introduces key number %d, at most %d are allowed (max-columns)",
				rec.Line, len(s.keys), s.cfg.MaxKeys)
		}
		if len(s.keys) > known && len(c.Records) > 0 {
			c.Data, c.Fields = c.Data[:data], c.Fields[:fields]
			delete(c.FaultDetails, int32(len(c.Records)))
			return nil // the line starts the next, wider chunk
		}
		c.Records = append(c.Records, rec)
		s.done += rec.Span
	}
	return nil
}

func blank(b []byte) bool {
	return !slices.ContainsFunc(b, func(c byte) bool { return c != ' ' && c != '\t' })
}

// record parses one line and appends its fields to the chunk.
func (s *Scanner) record(c *csvscan.Chunk, rec *csvscan.Record) {
	raw := s.in.Raw(rec)
	rec.Start = uint32(len(c.Data))
	c.Data = append(c.Data, raw...)
	rec.End = uint32(len(c.Data))
	rec.First, rec.Fields = uint32(len(c.Fields)), 0
	if rec.Fault != csvscan.NoFault {
		return
	}

	if known := len(s.keys); !s.parse(c, rec) {
		if s.parser.fault.Class == classSyntax {
			s.truncateKeys(known) // a malformed line defines no columns
		}
		if c.FaultDetails == nil {
			c.FaultDetails = map[int32]csvscan.FaultDetail{}
		}
		c.FaultDetails[int32(len(c.Records))] = s.parser.fault
		rec.Fault = csvscan.FaultCustom
		return
	}

	first := len(c.Fields)
	c.Fields = slices.Grow(c.Fields, len(s.keys))[:first+len(s.keys)]
	row := c.Fields[first:]
	clear(row)
	for _, v := range s.parser.values {
		row[v.key] = v.field
		if v.field != (csvscan.Field{}) {
			s.keys[v.key].values++
		}
		if v.nested {
			s.keys[v.key].nested++
		}
	}
	rec.Fields = uint32(len(row))
}

// parse reads the members of a line, and reports whether it has no fault.
func (s *Scanner) parse(c *csvscan.Chunk, rec *csvscan.Record) bool {
	l := &s.parser
	if l.reset(s, c, rec); s.shapes.read(l) {
		return true
	}
	if l.reset(s, c, rec); !l.object() {
		return false
	}
	s.shapes.add(l)
	return true
}

// keyIndex returns a key's index, adding the key if it is new.
func (s *Scanner) keyIndex(name []byte) int {
	if i, ok := s.index[string(name)]; ok {
		return i
	}
	text := string(name)
	if i, ok := s.index[fold(text)]; ok {
		if len(s.index) < 4*max(len(s.keys), 1000) {
			s.index[text] = i
		}
		return i
	}
	return s.add(text)
}

// fold maps all spellings of a column name to one string.
func fold(name string) string { return "\x00" + strings.ToLower(strings.TrimSpace(name)) }

func (s *Scanner) add(name string) int {
	i := len(s.keys)
	k := key{name: name, nesting: s.nesting(name)}
	for j := range s.paths {
		if p := &s.paths[j]; p.StartsAt(name) {
			k.root = cmp.Or(k.root, &pathNode{})
			k.paths = append(k.paths, keyPath{p, k.root.add(p.steps)})
		}
	}
	s.keys = append(s.keys, k)
	s.index[name], s.index[fold(name)] = i, i
	return i
}

// truncateKeys keeps only the first n keys.
func (s *Scanner) truncateKeys(n int) {
	if len(s.keys) == n {
		return
	}
	s.keys = s.keys[:n]
	maps.DeleteFunc(s.index, func(_ string, i int) bool { return i >= n })
	for i := range s.paths {
		s.paths[i].place = -1
	}
}

func abbreviate(name string) string {
	if len(name) > maxKeyBytes {
		name = strings.ToValidUTF8(name[:maxKeyBytes], "") + "..."
	}
	return name
}

func newFault(column, class, format string, args ...any) csvscan.FaultDetail {
	return csvscan.FaultDetail{Column: abbreviate(column), Class: class, Reason: fmt.Sprintf(format, args...)}
}
