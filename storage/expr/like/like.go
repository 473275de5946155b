package like

import (
	"bytes"
	"slices"
	"unicode/utf8"

	"github.com/assaydb/assay/storage/errs"
)

// Matcher is a compiled LIKE pattern. The literals between % signs are matched greedily from the left, which never
// needs backtracking: a%b_d%e is the prefix "a", the floating token "b_d" and the suffix "e".
type Matcher struct {
	first, last token   // anchored at the beginning and at the end
	middle      []token // floating, in order
	open        bool    // there is a %
}

// token is the text between two % signs: literal bytes and _ wildcards.
type token struct {
	lit []byte
	any []bool // marks the wildcards in lit; nil if there are none
}

// Compile compiles a pattern. An empty escape disables escaping.
func Compile(pattern, escape string) (*Matcher, error) {
	if utf8.RuneCountInString(escape) > 1 {
		return nil, badEscape()
	}

	tokens := []token{{}}
	for i := 0; i < len(pattern); {
		p := &tokens[len(tokens)-1]
		switch {
		case escape != "" && len(pattern)-i > len(escape) && pattern[i:i+len(escape)] == escape:
			i += len(escape)
			_, n := utf8.DecodeRuneInString(pattern[i:])
			p.literal(pattern[i : i+n])
			i += n
		case pattern[i] == '%':
			tokens = append(tokens, token{})
			i++
		case pattern[i] == '_':
			p.wildcard()
			i++
		default:
			p.literal(pattern[i : i+1])
			i++
		}
	}

	m := &Matcher{first: tokens[0], open: len(tokens) > 1}
	if !m.open {
		return m, nil
	}

	m.last = tokens[len(tokens)-1]
	for _, p := range tokens[1 : len(tokens)-1] {
		if len(p.lit) > 0 {
			m.middle = append(m.middle, p)
		}
	}
	return m, nil
}

func (p *token) literal(s string) {
	p.lit = append(p.lit, s...)
	if p.any != nil {
		p.any = append(p.any, make([]bool, len(s))...)
	}
}

func (p *token) wildcard() {
	if p.any == nil {
		p.any = make([]bool, len(p.lit))
	}
	p.lit, p.any = append(p.lit, '_'), append(p.any, true)
}

// AsPrefix returns the literal of a pattern of the form 'abc%'.
func (m *Matcher) AsPrefix() ([]byte, bool) {
	return m.first.lit, m.open && m.first.any == nil && len(m.middle)+len(m.last.lit) == 0
}

// AsSuffix returns the literal of a pattern of the form '%abc'.
func (m *Matcher) AsSuffix() ([]byte, bool) {
	return m.last.lit, m.open && m.last.any == nil && len(m.middle)+len(m.first.lit) == 0
}

// AsSubstring returns the literal of a pattern of the form '%abc%'.
func (m *Matcher) AsSubstring() ([]byte, bool) {
	if len(m.middle) != 1 || len(m.first.lit)+len(m.last.lit) > 0 {
		return nil, false
	}
	return m.middle[0].lit, m.middle[0].any == nil
}

// Match reports whether the pattern matches all of s.
func (m *Matcher) Match(s []byte) bool {
	n, ok := m.first.prefix(s)
	if !ok {
		return false
	}
	if !m.open {
		return n == len(s)
	}

	s = s[n:]
	for i := range m.middle {
		_, end := m.middle[i].find(s)
		if end < 0 {
			return false
		}
		s = s[end:]
	}
	return m.last.suffix(s)
}

// prefix matches the token at the start of s and returns the length of the match.
func (p *token) prefix(s []byte) (int, bool) {
	if p.any == nil {
		return len(p.lit), bytes.HasPrefix(s, p.lit)
	}

	i := 0
	for k, c := range p.lit {
		switch {
		case i >= len(s):
			return 0, false
		case p.any[k]:
			_, n := utf8.DecodeRune(s[i:])
			i += n
		case s[i] != c:
			return 0, false
		default:
			i++
		}
	}
	return i, true
}

// find returns the first match of the token, or -1.
func (p *token) find(s []byte) (start, end int) {
	if p.any == nil {
		i := bytes.Index(s, p.lit)
		if i < 0 {
			return -1, -1
		}
		return i, i + len(p.lit)
	}

	head := p.lit[:slices.Index(p.any, true)]
	for i := 0; i <= len(s); {
		skipped := bytes.Index(s[i:], head)
		if skipped < 0 {
			break
		}
		i += skipped
		if n, ok := p.prefix(s[i:]); ok {
			return i, i + n
		}
		if i == len(s) {
			break
		}
		_, n := utf8.DecodeRune(s[i:])
		i += n
	}
	return -1, -1
}

// suffix reports whether s ends with the token.
func (p *token) suffix(s []byte) bool {
	if p.any == nil {
		return bytes.HasSuffix(s, p.lit)
	}

	i := len(s)
	for k := len(p.lit) - 1; k >= 0; k-- {
		switch {
		case i == 0:
			return false
		case p.any[k]:
			_, n := utf8.DecodeLastRune(s[:i])
			i -= n
		case s[i-1] != p.lit[k]:
			return false
		default:
			i--
		}
	}
	return true
}

// Prefix returns the literal prefix of a pattern with the default escape, and whether that is the whole pattern.
func Prefix(pattern string) (prefix string, exact bool) {
	m, err := Compile(pattern, "\\")
	if err != nil {
		return "", false
	}
	lit := m.first.lit
	for k, wild := range m.first.any {
		if wild {
			return string(lit[:k]), false
		}
	}
	return string(lit), !m.open
}

func badEscape() error {
	return errs.New(errs.Meaning, "bad-arguments", "the ESCAPE of a LIKE must be one character, or empty")
}
