package jsondoc

import (
	"bytes"
	"encoding/json"
	"iter"
)

// valueEnd returns where the value that begins at i ends.
func valueEnd(s []byte, i int) int {
	depth := 0
	for ; i < len(s); i++ {
		switch s[i] {
		case '"':
			i = stringEnd(s, i) - 1
		case '{', '[':
			depth++
		case '}', ']':
			depth--
		default:
			for depth == 0 && i+1 < len(s) && s[i+1] > ' ' && s[i+1] != ',' && s[i+1] != ']' && s[i+1] != '}' {
				i++
			}
		}
		if depth <= 0 {
			return i + 1
		}
	}
	return i
}

func stringEnd(s []byte, i int) int {
	for i++; i < len(s) && s[i] != '"'; i++ {
		if s[i] == '\\' {
			i++
		}
	}
	return i + 1
}

func skipSpace(s []byte, i int) int {
	for uint(i) < uint(len(s)) && isSpace(s[i]) {
		i++
	}
	return i
}

func isSpace(c byte) bool { return c <= ' ' && (c == ' ' || c == '\n' || c == '\t' || c == '\r') }

// Members iterates over an object's members (keys still quoted) or an array's elements (nil keys).
func Members(s []byte) iter.Seq2[[]byte, []byte] {
	return func(yield func(key, value []byte) bool) {
		if len(s) == 0 || s[0] != '{' && s[0] != '[' {
			return
		}
		for i := skipSpace(s, 1); s[i] != '}' && s[i] != ']'; {
			var key []byte
			if s[0] == '{' {
				end := stringEnd(s, i)
				key = s[i:end]
				i = skipSpace(s, skipSpace(s, end)+1)
			}

			end := valueEnd(s, i)
			if !yield(key, s[i:end]) {
				return
			}
			if i = skipSpace(s, end); s[i] == ',' {
				i = skipSpace(s, i+1)
			}
		}
	}
}

// member returns the value of a key, or nil.
func member(s []byte, name string) []byte {
	search := memberSearch{name: name}
	validate(s, &search)
	return search.found
}

// Unquote decodes a JSON string.
func Unquote(quoted []byte) []byte {
	if bytes.IndexByte(quoted, '\\') < 0 {
		return quoted[1 : len(quoted)-1]
	}
	var text string
	_ = json.Unmarshal(quoted, &text) // already validated
	return []byte(text)
}

// Length counts the members of an array or object; a scalar has 1.
func Length(s []byte) int64 {
	if s[0] != '{' && s[0] != '[' {
		return 1
	}
	n := int64(0)
	for range Members(s) {
		n++
	}
	return n
}

// Depth returns the nesting depth of a value: 1 for a scalar or an empty container.
func Depth(s []byte) int {
	deepest := 0
	for _, v := range Members(s) {
		deepest = max(deepest, Depth(v))
	}
	return deepest + 1
}
