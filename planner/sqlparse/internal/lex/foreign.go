package lex

import (
	"strings"
	"unicode"
	"unicode/utf8"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// scanForeign scans a token that Vitess's tokenizer lacks: ::, non-ASCII names, non-ASCII or quoted variables, [names],
// braces and, with Options.AnsiQuotes, "names".
func (s *Source) scanForeign(at int) (Token, bool) {
	if at >= len(s.Text) {
		return Token{}, false
	}
	if t, ok := s.scanListBracket(at); ok {
		return t, true
	}

	switch c := s.Text[at]; {
	case c == ':' && strings.HasPrefix(s.Text[at:], "::"):
		return Token{DoubleColon, "::", at, at + 2, at + 2}, true
	case c == '"' && (s.Options.AnsiQuotes || s.IsAthena()):
		return s.quotedName(at)
	case c == '\'' && s.IsAthena():
		return s.standardString(at)
	case c == '[':
		return s.bracketedName(at)
	case c == '{':
		return Token{'(', "", at, at + 1, at + 1}, true
	case c == '}':
		return Token{')', "", at, at + 1, at + 1}, true
	case c == '@' && s.IsAccessStatement():
		return Token{'@', "", at, at + 1, at + 1}, true
	case c == '@':
		return s.variableName(at)
	case isNameByte(c) && (c < '0' || c > '9'):
		if end, ascii := s.nameEnd(at); !ascii {
			return Token{vt.ID, s.Text[at:end], at, end, end}, true
		}
	}
	return Token{}, false
}

// nameEnd returns the end of a name, which may contain any Unicode letter, and whether it is all ASCII.
func (s *Source) nameEnd(at int) (end int, ascii bool) {
	ascii = true
	for end = at; end < len(s.Text) && isNameByte(s.Text[end]); {
		if s.Text[end] < utf8.RuneSelf {
			end++
			continue
		}
		r, n := utf8.DecodeRuneInString(s.Text[end:])
		if r == utf8.RuneError || !unicode.IsLetter(r) && !unicode.IsDigit(r) && !unicode.IsMark(r) {
			break
		}
		ascii = false
		end += n
	}
	return end, ascii
}

// variableName scans @'name', @"name" and a non-ASCII @name.
func (s *Source) variableName(at int) (Token, bool) {
	if at+1 == len(s.Text) {
		return Token{}, false
	}
	if c := s.Text[at+1]; c == '\'' || c == '"' {
		t, ok := s.quotedName(at + 1)
		return Token{vt.AT_ID, t.Value, at, t.End, t.End}, ok
	}
	end, ascii := s.nameEnd(at + 1)
	return Token{vt.AT_ID, s.Text[at+1 : end], at, end, end}, !ascii
}

// quotedName scans a name enclosed in the quote character at the given offset.
func (s *Source) quotedName(at int) (Token, bool) {
	return s.delimitedName(at, s.Text[at:at+1])
}

// delimitedName scans a name up to its closing quote. A doubled quote is an escaped quote.
func (s *Source) delimitedName(at int, quote string) (Token, bool) {
	for end := at + 1; end < len(s.Text); end++ {
		if s.Text[end] != quote[0] {
			continue
		}
		if end+1 < len(s.Text) && s.Text[end+1] == quote[0] {
			end++
			continue
		}
		name := strings.ReplaceAll(s.Text[at+1:end], quote+quote, quote)
		return Token{vt.ID, name, at, end + 1, end + 1}, name != ""
	}
	return Token{}, false
}

// skipSpace skips whitespace, including the Unicode spaces in text pasted from documents.
func (s *Source) skipSpace(i int) int {
	for i < len(s.Text) {
		switch c := s.Text[i]; {
		case c == ' ' || c == '\n' || c == '\r' || c == '\t':
			i++
		case c == '\f' || c == '\v' || c >= utf8.RuneSelf:
			r, n := utf8.DecodeRuneInString(s.Text[i:])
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

// bracketedName scans SQL Server's [name], unless it looks like an array or a subscript.
func (s *Source) bracketedName(at int) (Token, bool) {
	t, ok := s.delimitedName(at, "]")
	if !ok || strings.ContainsAny(t.Value[:1], `'"[`) {
		return t, false
	}

	numeric := strings.Trim(t.Value, "0123456789.,:- ") == ""
	if n := len(s.Tokens); n > 0 {
		last := s.Tokens[n-1]
		operand := last.Type == vt.ID || last.Type == ')' || last.Type == vt.STRING
		if last.Type == vt.ARRAY || last.Type == vt.IN || operand && numeric || last.End == at && s.endsOperand(n-1) {
			return t, false
		}
	}
	return t, !numeric || !strings.Contains(t.Value, ",")
}
