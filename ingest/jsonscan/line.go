package jsonscan

import (
	"bytes"
	"encoding/json"
	"unicode/utf16"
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
	s      *Scanner
	c      *csvscan.Chunk
	start  int
	at     int // in c.Data
	end    int
	values []value
	key    []byte
}

// value is one member of the object.
type value struct {
	key    int
	field  csvscan.Field
	nested bool
}

func (l *lineParser) reset(s *Scanner, c *csvscan.Chunk, start, end int) {
	l.s, l.c, l.start, l.at, l.end, l.values = s, c, start, start, end, l.values[:0]
}

// syntaxError reports malformed JSON at the current position.
func (l *lineParser) syntaxError(what string) (csvscan.FaultDetail, bool) {
	return newFault("", classSyntax, "the line is not one JSON object: %s at byte %d", what, l.at-l.start+1), false
}

func (l *lineParser) skipSpace() {
	for l.at < l.end {
		switch l.c.Data[l.at] {
		case ' ', '\t', '\r', '\n':
			l.at++
		default:
			return
		}
	}
}

// peek skips whitespace and returns the next byte, or 0 at the end.
func (l *lineParser) peek() byte {
	if l.skipSpace(); l.at < l.end {
		return l.c.Data[l.at]
	}
	return 0
}

// object parses the whole line. A syntax error takes precedence over an earlier unacceptable value.
func (l *lineParser) object() (first csvscan.FaultDetail, ok bool) {
	ok = true
	report := func(t csvscan.FaultDetail) {
		if ok {
			first, ok = t, false
		}
	}
	if l.peek() != '{' {
		return l.syntaxError("expected {")
	}

	l.at++
	for l.peek() != '}' || len(l.values) > 0 {
		place, t, good := l.name()
		if !good {
			return t, false
		}

		from := l.at
		if t, good := l.member(place, report); !good {
			return t, false
		}
		if paths := l.s.keys[place].paths; paths != nil {
			l.followPaths(paths, from, report)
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
	return first, ok
}

// member reads the value of a key. It returns a syntax error, and reports other faults.
func (l *lineParser) member(place int, report func(csvscan.FaultDetail)) (csvscan.FaultDetail, bool) {
	k := &l.s.keys[place]
	if k.row == l.s.row {
		report(newFault(k.name, classDuplicate, "the key %q occurs twice in the line", abbreviate(k.name)))
	}
	k.row = l.s.row

	nested := opensNested(l.peek())
	f, t, ok := l.value(k)
	if ok && t.Class != "" {
		report(t)
	}
	l.values = append(l.values, value{place, f, nested})
	return t, ok
}

func opensNested(c byte) bool { return c == '{' || c == '[' }

// document returns the value that ends here for a JSON column. Query results and other exports write such a column as
// strings, so a string that holds an object or array stands for that.
func (l *lineParser) document(from int) csvscan.Field {
	if data := l.c.Data; data[from] == '"' && bytes.ContainsAny(data[from:l.at], "{[") {
		grown, class := unescape(data, data[from+1:l.at-1])
		text := grown[len(data):]
		if class == "" && json.Valid(text) && opensNested(bytes.TrimSpace(text)[0]) {
			l.c.Data = grown
			return csvscan.NewField(len(data), len(grown), false)
		}
	}
	return csvscan.NewField(from, l.at, false)
}

// name reads a key and its colon.
func (l *lineParser) name() (place int, t csvscan.FaultDetail, ok bool) {
	if l.peek() != '"' {
		t, ok = l.syntaxError("expected a quoted key")
		return 0, t, ok
	}

	from, to, escaped, ok := l.skipString()
	if !ok {
		t, ok = l.syntaxError("unterminated string or invalid escape")
		return 0, t, ok
	}

	name := l.c.Data[from:to]
	if escaped {
		l.key, _ = unescape(l.key[:0], name)
		name = l.key
	}
	if l.peek() != ':' {
		t, ok = l.syntaxError("expected : after the key")
		return 0, t, ok
	}
	l.at++
	return l.s.keyIndex(name), t, true
}

// value parses a member's value. ok is false on a syntax error; otherwise a non-empty t.Class marks an unacceptable
// value.
func (l *lineParser) value(k *key) (f csvscan.Field, t csvscan.FaultDetail, ok bool) {
	c := l.peek()
	from := l.at
	if k.nesting == Ignore || k.nesting == AsJSON || k.nesting == Accept && opensNested(c) {
		if !l.skip(0) {
			t, ok = l.syntaxError("invalid value")
			return f, t, ok
		}
		if k.nesting != Ignore && c != 'n' {
			f = l.document(from)
		}
		return f, t, true
	}

	switch c {
	case '"':
		return l.textValue(k)
	case '{', '[':
		what := "an object"
		if c == '[' {
			what = "a list"
		}
		t = newFault(k.name, classNested, "the value is %s, which only a JSON column takes", what)
	}

	if !l.skip(0) {
		t, ok = l.syntaxError("invalid value")
		return f, t, ok
	}
	if c == 'n' || t.Class != "" {
		return f, t, true
	}
	if c == 't' || c == 'f' {
		return csvscan.NewField(from, l.at, false), t, true
	}
	return l.number(from), t, true
}

// number returns a number's exact text, with the configured decimal separator.
func (l *lineParser) number(from int) csvscan.Field {
	text := l.c.Data[from:l.at]
	if p := l.s.cfg.Point; p != 0 && p != '.' {
		for i, c := range text {
			if c == '.' {
				at := len(l.c.Data)
				l.c.Data = append(l.c.Data, text...)
				l.c.Data[at+i] = p
				return csvscan.NewField(at, len(l.c.Data), false)
			}
		}
	}
	return csvscan.NewField(from, l.at, false)
}

func (l *lineParser) textValue(k *key) (f csvscan.Field, t csvscan.FaultDetail, ok bool) {
	from, to, escaped, ok := l.skipString()
	if !ok {
		t, ok = l.syntaxError("unterminated string or invalid escape")
		return f, t, ok
	}
	if escaped {
		at := len(l.c.Data)
		var class string
		l.c.Data, class = unescape(l.c.Data, l.c.Data[from:to])
		if class != "" {
			t = newFault(k.name, class, "%s", class)
		}
		from, to = at, len(l.c.Data)
	}
	return csvscan.NewField(from, to, from == to), t, true
}

// skipString skips a string and returns the range of its content.
func (l *lineParser) skipString() (from, to int, escaped, ok bool) {
	l.at++
	from = l.at
	for ; l.at < l.end; l.at++ {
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
			if _, ok := hex(l.c.Data[l.at]); !ok {
				return false
			}
		}
		return true
	}
	return false
}

func hex(c byte) (rune, bool) {
	switch {
	case c-'0' <= 9:
		return rune(c - '0'), true
	case c|0x20 >= 'a' && c|0x20 <= 'f':
		return rune(c|0x20-'a') + 10, true
	}
	return 0, false
}

// unescape decodes a string validated by skipString. class is set if it contains a character that no cell can hold.
func unescape(dst, src []byte) (out []byte, class string) {
	for i := 0; i < len(src); i++ {
		if src[i] != '\\' {
			dst = append(dst, src[i])
			continue
		}

		i++
		switch c := src[i]; c {
		case 'b':
			dst = append(dst, '\b')
		case 'f':
			dst = append(dst, '\f')
		case 'n':
			dst = append(dst, '\n')
		case 'r':
			dst = append(dst, '\r')
		case 't':
			dst = append(dst, '\t')
		case 'u':
			r := codeUnit(src[i+1:])
			i += 4
			if utf16.IsSurrogate(r) {
				low := rune(-1)
				if i+6 < len(src) && src[i+1] == '\\' && src[i+2] == 'u' {
					low = codeUnit(src[i+3:])
				}
				if r = utf16.DecodeRune(r, low); r == utf8.RuneError {
					class = classSurrogate
				} else {
					i += 6
				}
			}
			if r == 0 && class == "" {
				class = classNUL
			}
			dst = utf8.AppendRune(dst, r)
		default:
			dst = append(dst, c)
		}
	}
	return dst, class
}

// codeUnit decodes four validated hex digits.
func codeUnit(b []byte) (r rune) {
	for _, c := range b[:4] {
		d, _ := hex(c)
		r = r<<4 | d
	}
	return r
}

// skip skips any value and reports whether it is valid JSON.
func (l *lineParser) skip(depth int) bool {
	if depth > maxDepth {
		return false
	}

	switch c := l.peek(); {
	case c == '"':
		_, _, _, ok := l.skipString()
		return ok
	case c == '{' || c == '[':
		return l.skipNested(c, depth)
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

func (l *lineParser) skipNested(open byte, depth int) bool {
	shut := open + 2 // ] and } in ASCII
	l.at++
	for first := true; ; first = false {
		c := l.peek()
		if c == shut && first {
			break
		}
		if open == '{' {
			if c != '"' {
				return false
			}
			if _, _, _, ok := l.skipString(); !ok || l.peek() != ':' {
				return false
			}
			l.at++
		}

		if !l.skip(depth + 1) {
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
