package sqlparse

import (
	"strings"
	"unicode"
	"unicode/utf8"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// doubleColon is the type of the token ::, which the grammar does not know.
const doubleColon = -1

// scanForeign scans a token that Vitess's tokenizer lacks: ::, non-ASCII names, non-ASCII or quoted variables, [names], braces and, with Options.AnsiQuotes, "names".
func (s *Source) scanForeign(at int) (token, bool) {
	if at >= len(s.text) {
		return token{}, false
	}
	switch c := s.text[at]; {
	case c == ':' && strings.HasPrefix(s.text[at:], "::"):
		return token{doubleColon, "::", at, at + 2, at + 2}, true
	case c == '"' && s.options.AnsiQuotes:
		return s.quotedName(at)
	case c == '[':
		return s.bracketedName(at)
	case c == '{':
		return token{'(', "", at, at + 1, at + 1}, true
	case c == '}':
		return token{')', "", at, at + 1, at + 1}, true
	case c == '@':
		return s.variableName(at)
	case isNameByte(c) && (c < '0' || c > '9'):
		if end, ascii := s.nameEnd(at); !ascii {
			return token{vt.ID, s.text[at:end], at, end, end}, true
		}
	}
	return token{}, false
}

func isNameByte(c byte) bool {
	return c == '_' || c == '$' || c >= utf8.RuneSelf || '0' <= c && c <= '9' || 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z'
}

// nameEnd returns the end of a name, which may contain any Unicode letter, and whether it is all ASCII.
func (s *Source) nameEnd(at int) (end int, ascii bool) {
	ascii = true
	for end = at; end < len(s.text) && isNameByte(s.text[end]); {
		if s.text[end] < utf8.RuneSelf {
			end++
			continue
		}
		r, n := utf8.DecodeRuneInString(s.text[end:])
		if r == utf8.RuneError || !unicode.IsLetter(r) && !unicode.IsDigit(r) && !unicode.IsMark(r) {
			break
		}
		ascii = false
		end += n
	}
	return end, ascii
}

// variableName scans @'name', @"name" and a non-ASCII @name.
func (s *Source) variableName(at int) (token, bool) {
	if at+1 == len(s.text) {
		return token{}, false
	}
	if c := s.text[at+1]; c == '\'' || c == '"' {
		t, ok := s.quotedName(at + 1)
		return token{vt.AT_ID, t.Value, at, t.end, t.end}, ok
	}
	end, ascii := s.nameEnd(at + 1)
	return token{vt.AT_ID, s.text[at+1 : end], at, end, end}, !ascii
}

// quotedName scans a name enclosed in the quote character at the given offset.
func (s *Source) quotedName(at int) (token, bool) {
	return s.delimitedName(at, s.text[at:at+1])
}

// delimitedName scans a name up to its closing quote. A doubled quote is an escaped quote.
func (s *Source) delimitedName(at int, quote string) (token, bool) {
	for end := at + 1; end < len(s.text); end++ {
		if s.text[end] != quote[0] {
			continue
		}
		if end+1 < len(s.text) && s.text[end+1] == quote[0] {
			end++
			continue
		}
		name := strings.ReplaceAll(s.text[at+1:end], quote+quote, quote)
		return token{vt.ID, name, at, end + 1, end + 1}, name != ""
	}
	return token{}, false
}

// skipSpace skips whitespace, including the Unicode spaces in text pasted from documents.
func (s *Source) skipSpace(i int) int {
	for i < len(s.text) {
		switch c := s.text[i]; {
		case c == ' ' || c == '\n' || c == '\r' || c == '\t':
			i++
		case c == '\f' || c == '\v' || c >= utf8.RuneSelf:
			r, n := utf8.DecodeRuneInString(s.text[i:])
			if !unicode.IsSpace(r) && r != '\ufeff' && r != '\u200b' {
				return i
			}
			s.hasUnicodeSpace = true
			i += n
		default:
			return i
		}
	}
	return i
}
