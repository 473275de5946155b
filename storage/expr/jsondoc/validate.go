package jsondoc

import (
	"bytes"
	"encoding/binary"
	"math/bits"
	"strings"
)

// maxJSONDepth bounds the nesting of documents, as in MySQL.
const maxJSONDepth = 100

// Validate trims s and reports whether it is valid JSON. Functions other than Path.Append require that.
//
// It accepts what json.Valid does (RFC 8259, whatever the bytes of a string), up to maxJSONDepth. That calls a function
// per byte, which would be most of the cost of extracting a value.
func Validate(s []byte) ([]byte, bool) { return validate(s, nil) }

// memberSearch looks for a member of the outermost object while that is validated.
type memberSearch struct {
	name    string
	escapes bool // the document has some
	found   []byte
}

// offer keeps the value if the key has the name. The last duplicate wins.
func (m *memberSearch) offer(key, value []byte) {
	if !m.escapes && string(key[1:len(key)-1]) == m.name || m.escapes && string(Unquote(key)) == m.name {
		m.found = value
	}
}

func validate(s []byte, search *memberSearch) ([]byte, bool) {
	for s = s[skipSpace(s, 0):]; len(s) > 0 && isSpace(s[len(s)-1]); {
		s = s[:len(s)-1]
	}
	if search != nil && byteAt(s, 0) == '{' {
		search.escapes = bytes.IndexByte(s, '\\') >= 0
		return s, checkObject(s, 0, 1, search) == len(s)
	}
	return s, checkValue(s, 0, 0) == len(s)
}

// invalid is what the functions below return instead of the end of what begins at i. They pass it on if i is invalid.
const invalid = -1

// byteAt returns 0, which is nowhere valid, beyond the end.
func byteAt(s []byte, i int) byte {
	if uint(i) < uint(len(s)) {
		return s[i]
	}
	return 0
}

func checkValue(s []byte, i, depth int) int {
	switch byteAt(s, i) {
	case '"':
		return checkString(s, i)
	case '{':
		return checkObject(s, i, depth+1, nil)
	case '[':
		return checkArray(s, i, depth+1)
	case 't':
		return checkWord(s, i, "true")
	case 'f':
		return checkWord(s, i, "false")
	case 'n':
		return checkWord(s, i, "null")
	}
	return checkNumber(s, i)
}

func checkArray(s []byte, i, depth int) int {
	if depth > maxJSONDepth {
		return invalid
	}
	if i = skipSpace(s, i+1); byteAt(s, i) == ']' {
		return i + 1
	}

	for {
		if i = skipSpace(s, checkValue(s, i, depth)); byteAt(s, i) != ',' {
			return checkWord(s, i, "]")
		}
		i = skipSpace(s, i+1)
	}
}

func checkObject(s []byte, i, depth int, search *memberSearch) int {
	if depth > maxJSONDepth {
		return invalid
	}
	if i = skipSpace(s, i+1); byteAt(s, i) == '}' {
		return i + 1
	}

	for byteAt(s, i) == '"' {
		keyEnd := checkString(s, i)
		colon := skipSpace(s, keyEnd)
		if byteAt(s, colon) != ':' {
			return invalid
		}
		start := skipSpace(s, colon+1)
		end := checkValue(s, start, depth)
		if search != nil && end != invalid {
			search.offer(s[i:keyEnd], s[start:end])
		}

		if i = skipSpace(s, end); byteAt(s, i) != ',' {
			return checkWord(s, i, "}")
		}
		i = skipSpace(s, i+1)
	}
	return invalid
}

func checkString(s []byte, i int) int {
	for i++; uint(i) < uint(len(s)); {
		if i+8 <= len(s) {
			plain := plainBytes(binary.LittleEndian.Uint64(s[i:]))
			if i += plain; plain == 8 {
				continue
			}
		}

		switch c := s[i]; {
		case c == '"':
			return i + 1
		case c < ' ':
			return invalid
		case c == '\\':
			i = checkEscape(s, i)
		default:
			i++
		}
	}
	return invalid
}

// plainBytes counts the bytes of a word before the first quote, backslash or control character. A byte that is below
// what is subtracted from it turns its high bit on; its borrow can only mislead about later bytes.
func plainBytes(word uint64) int {
	const ones = 0x0101010101010101
	special := (word ^ '"'*ones - ones) | (word ^ '\\'*ones - ones) | (word - ' '*ones)
	return bits.TrailingZeros64(special&^word&(0x80*ones)) / 8
}

func checkEscape(s []byte, i int) int {
	if strings.IndexByte(`"\/bfnrt`, byteAt(s, i+1)) >= 0 {
		return i + 2
	}
	if byteAt(s, i+1) != 'u' {
		return invalid
	}
	for k := i + 2; k < i+6; k++ {
		if c := byteAt(s, k); c-'0' > 9 && c|0x20-'a' > 'f'-'a' {
			return invalid
		}
	}
	return i + 6
}

func checkWord(s []byte, i int, word string) int {
	if end := i + len(word); i != invalid && end <= len(s) && string(s[i:end]) == word {
		return end
	}
	return invalid
}

func checkNumber(s []byte, i int) int {
	if byteAt(s, i) == '-' {
		i++
	}
	if byteAt(s, i) == '0' {
		i++
	} else {
		i = checkDigits(s, i)
	}
	if byteAt(s, i) == '.' {
		i = checkDigits(s, i+1)
	}
	if byteAt(s, i)|0x20 != 'e' {
		return i
	}
	if c := byteAt(s, i+1); c == '+' || c == '-' {
		i++
	}
	return checkDigits(s, i+1)
}

// checkDigits requires at least one.
func checkDigits(s []byte, i int) int {
	end := i
	for byteAt(s, end)-'0' <= 9 {
		end++
	}
	if end == i {
		return invalid
	}
	return end
}
