package jsonscan

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"encoding/json/jsontext"
	"math/bits"
	"unicode/utf8"

	"github.com/assaydb/assay/ingest/csvscan"
)

// Fault classes.
const (
	classSyntax    = "the line is not one JSON object"
	classDuplicate = "a key occurs twice in the line"
	classNested    = "the value is an object or a list, which only a JSON column takes"
	classNUL       = "the text holds a NUL byte"
	classSurrogate = "the text holds half of a surrogate pair, which is not a character"
)

// maxDepth bounds nesting within a value.
const maxDepth = 512

// lineParser parses one object. Unescaped strings are appended to the chunk's data, after the line.
type lineParser struct {
	s        *Scanner
	c        *csvscan.Chunk
	start    int
	at       int // in c.Data
	end      int
	values   []value
	key      []byte
	walks    int                 // serial number of the latest walk of a pathNode tree
	compared []int               // where the values begin that a path has compared with its own
	fault    csvscan.FaultDetail // the first of the line; its Class is empty if there is none
}

// value is one member of the object.
type value struct {
	key      int
	field    csvscan.Field
	nested   bool
	from, to int // of its text in the chunk
}

// reset begins a record that ends the chunk's data, or begins it again.
func (l *lineParser) reset(s *Scanner, c *csvscan.Chunk, rec *csvscan.Record) {
	s.row++
	c.Data = c.Data[:rec.End]
	l.s, l.c, l.start, l.at, l.end = s, c, int(rec.Start), int(rec.Start), int(rec.End)
	l.values, l.compared, l.fault.Class = l.values[:0], l.compared[:0], ""
}

// syntaxError reports malformed JSON at the current position, in place of any earlier fault. It returns false.
func (l *lineParser) syntaxError(what string) bool {
	l.fault = newFault("", classSyntax, "%s: %s at byte %d", classSyntax, what, l.at-l.start+1)
	return false
}

// refuse reports an unacceptable member, unless the line has a fault already.
func (l *lineParser) refuse(k *key, class, format string, args ...any) {
	l.s.refusedNested = l.s.refusedNested || class == classNested
	if l.fault.Class == "" {
		l.fault = newFault(k.name, class, format, args...)
	}
}

// peek skips whitespace and returns the next byte, or 0 at the end.
func (l *lineParser) peek() byte {
	for ; l.at < l.end; l.at++ {
		if c := l.c.Data[l.at]; c > ' ' || c != ' ' && c != '\t' && c != '\r' && c != '\n' {
			return c
		}
	}
	return 0
}

// object parses the whole line, and reports whether it has no fault.
func (l *lineParser) object() bool {
	if l.peek() != '{' {
		return l.syntaxError("expected {")
	}

	l.at++
	for l.peek() != '}' || len(l.values) > 0 {
		place, ok := l.name()
		if !ok || !l.memberAndPaths(place) {
			return false
		}

		if c := l.peek(); c == '}' {
			break
		} else if c != ',' {
			return l.syntaxError("expected , or }")
		}
		l.at++
	}

	l.at++
	if l.peek() != 0 || l.at < l.end {
		return l.syntaxError("unexpected data after the object")
	}
	return l.fault.Class == ""
}

// member reads the value of a key. end is where the value ends if it has been validated, and otherwise 0. It returns
// false after a syntax error.
func (l *lineParser) member(place, end int) bool {
	k := &l.s.keys[place]
	if k.row == l.s.row {
		l.refuse(k, classDuplicate, "the key %q occurs twice in the line", abbreviate(k.name))
	}
	k.row = l.s.row

	nested := opensNested(l.peek())
	from := l.at
	f, ok := l.value(k, end)
	l.values = append(l.values, value{place, f, nested, from, l.at})
	return ok
}

func opensNested(c byte) bool { return c == '{' || c == '[' }

// document returns the value that ends here for a JSON column. Query results and other exports write such a column as
// strings, so a string that holds an object or array stands for that.
func (l *lineParser) document(from int) csvscan.Field {
	if data := l.c.Data; data[from] == '"' && bytes.ContainsAny(data[from:l.at], "{[") {
		grown, class := unescape(data, data[from:l.at])
		text := grown[len(data):]
		if class == "" && json.Valid(text) && opensNested(bytes.TrimSpace(text)[0]) {
			l.c.Data = grown
			return csvscan.NewField(len(data), len(grown), false)
		}
	}
	return csvscan.NewField(from, l.at, false)
}

// name reads a key and its colon.
func (l *lineParser) name() (place int, ok bool) {
	if l.peek() != '"' {
		return 0, l.syntaxError("expected a quoted key")
	}
	name, ok := l.text()
	if !ok {
		return 0, l.syntaxError("unterminated string or invalid escape")
	}
	if l.peek() != ':' {
		return 0, l.syntaxError("expected : after the key")
	}
	l.at++
	return l.s.keyIndex(name), true
}

// text consumes a string. The result lasts until the next call.
func (l *lineParser) text() (_ []byte, ok bool) {
	from, to, escaped, ok := l.skipString()
	if !escaped {
		return l.c.Data[from:to], ok
	}
	l.key, _ = unescape(l.key[:0], l.c.Data[from-1:to+1])
	return l.key, true
}

// value parses a member's value. ok is false after a syntax error.
func (l *lineParser) value(k *key, end int) (f csvscan.Field, ok bool) {
	c := l.peek()
	from := l.at
	if c == '"' && k.nesting != Ignore && k.nesting != AsJSON {
		return l.textValue(k)
	}
	if end > 0 {
		l.at = end
	} else if !l.skip(0, nil) {
		return f, l.syntaxError("invalid value")
	}

	switch {
	case k.nesting == Ignore, c == 'n':
	case k.nesting == AsJSON, k.nesting == Accept && opensNested(c):
		f = l.document(from)
	case c == '{':
		l.refuse(k, classNested, "the value is an object, which only a JSON column takes")
	case c == '[':
		l.refuse(k, classNested, "the value is a list, which only a JSON column takes")
	default:
		f = l.literal(from)
	}
	return f, true
}

// literal returns the exact text of a boolean or a number, with the configured decimal separator.
func (l *lineParser) literal(from int) csvscan.Field {
	text := l.c.Data[from:l.at]
	if p := l.s.cfg.Point; p != 0 && p != '.' {
		if i := bytes.IndexByte(text, '.'); i >= 0 {
			at := len(l.c.Data)
			l.c.Data = append(l.c.Data, text...)
			l.c.Data[at+i] = p
			return csvscan.NewField(at, len(l.c.Data), false)
		}
	}
	return csvscan.NewField(from, l.at, false)
}

func (l *lineParser) textValue(k *key) (f csvscan.Field, ok bool) {
	from, to, escaped, ok := l.skipString()
	if !ok {
		return f, l.syntaxError("unterminated string or invalid escape")
	}

	if escaped {
		grown, class := unescape(l.c.Data, l.c.Data[from-1:to+1])
		if class != "" {
			l.refuse(k, class, "%s", class)
		}
		from, to = len(l.c.Data), len(grown)
		l.c.Data = grown
	}
	return csvscan.NewField(from, to, from == to), true
}

// skipString skips a string and returns the range of its content.
func (l *lineParser) skipString() (from, to int, escaped, ok bool) {
	l.at++
	from = l.at
	for ; l.at < l.end; l.at++ {
		l.at = skipPlain(l.c.Data[:l.end], l.at)
		switch c := l.c.Data[l.at]; {
		case c == '"':
			l.at++
			return from, l.at - 1, escaped, true
		case c < ' ':
			return 0, 0, false, false
		case c == '\\':
			escaped = true
			if l.at++; l.at >= l.end || !l.escape() {
				return 0, 0, false, false
			}
		}
	}
	return 0, 0, false, false
}

// skipPlain advances towards the next quote, backslash or control character, 8 bytes at a time. It may stop short of
// it, and never passes the last byte.
func skipPlain(data []byte, at int) int {
	const ones, highBits = 0x0101010101010101, 0x8080808080808080
	for ; at+8 < len(data); at += 8 {
		// Subtracting n from an ASCII byte sets its high bit if the byte is less than n, and XOR makes a match 0.
		// A borrow can spoil only the bytes after the first hit.
		w := binary.LittleEndian.Uint64(data[at:])
		hits := (((w ^ '"'*ones) - ones) | ((w ^ '\\'*ones) - ones) | (w - ' '*ones)) &^ w & highBits
		if hits != 0 {
			return at + bits.TrailingZeros64(hits)/8
		}
	}
	return at
}

// escape validates the escape whose letter is at l.at, and stops on its last byte.
func (l *lineParser) escape() bool {
	switch l.c.Data[l.at] {
	case '"', '\\', '/', 'b', 'f', 'n', 'r', 't':
		return true
	case 'u':
		if l.at+4 >= l.end {
			return false
		}
		for range 4 {
			l.at++
			if c := l.c.Data[l.at]; c-'0' > 9 && (c|0x20)-'a' > 'f'-'a' {
				return false
			}
		}
		return true
	}
	return false
}

// unescape decodes a string, with its quotes, that skipString has validated. class is set if it contains a character
// that no cell can hold. Invalid UTF-8 is left to the converter, which rejects the line.
func unescape(dst, quoted []byte) (out []byte, class string) {
	out, err := jsontext.AppendUnquote(dst, quoted)
	switch {
	case err != nil && utf8.Valid(quoted):
		class = classSurrogate
	case bytes.IndexByte(out[len(dst):], 0) >= 0:
		class = classNUL
	}
	return out, class
}

// skip skips any value and reports whether it is valid JSON. On the way it locates the steps of some paths within it.
func (l *lineParser) skip(depth int, steps []*pathNode) bool {
	if depth > maxDepth {
		return false
	}

	switch c := l.peek(); {
	case c == '"':
		_, _, _, ok := l.skipString()
		return ok
	case c == '{' || c == '[':
		return l.skipNested(c, depth, steps)
	case c == 't':
		return l.word("true")
	case c == 'f':
		return l.word("false")
	case c == 'n':
		return l.word("null")
	case c == '-' || c-'0' <= 9:
		return l.skipNumber()
	}
	return false
}

func (l *lineParser) skipNested(open byte, depth int, steps []*pathNode) bool {
	shut := open + 2 // ] and } in ASCII
	l.at++
	for index := 0; ; index++ {
		c := l.peek()
		if c == shut && index == 0 {
			break
		}

		if open == '{' {
			if c != '"' {
				return false
			}
			name, ok := l.text()
			if !ok || l.peek() != ':' {
				return false
			}
			l.at++
			l.matchMember(steps, name)
		} else {
			l.matchElement(steps, index)
		}

		if !l.skipMatched(depth+1, steps) {
			return false
		}
		if c = l.peek(); c == shut {
			break
		} else if c != ',' {
			return false
		}
		l.at++
	}
	l.at++
	return true
}

func (l *lineParser) word(w string) bool {
	if l.at+len(w) > l.end || string(l.c.Data[l.at:l.at+len(w)]) != w {
		return false
	}
	l.at += len(w)
	return true
}

// skipNumber skips -?(0|[1-9][0-9]*)(.[0-9]+)?([eE][+-]?[0-9]+)?
func (l *lineParser) skipNumber() bool {
	if l.c.Data[l.at] == '-' {
		l.at++
	}

	zero := l.at < l.end && l.c.Data[l.at] == '0'
	if n := l.digits(); n == 0 || zero && n > 1 {
		return false
	}
	if l.at < l.end && l.c.Data[l.at] == '.' {
		if l.at++; l.digits() == 0 {
			return false
		}
	}
	if l.at < l.end && l.c.Data[l.at]|0x20 == 'e' {
		if l.at++; l.at < l.end && (l.c.Data[l.at] == '+' || l.c.Data[l.at] == '-') {
			l.at++
		}
		return l.digits() > 0
	}
	return true
}

func (l *lineParser) digits() (n int) {
	for l.at < l.end && l.c.Data[l.at]-'0' <= 9 {
		l.at++
		n++
	}
	return n
}
