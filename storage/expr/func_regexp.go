package expr

import (
	"bytes"
	"regexp"
	"slices"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr/dfa"
	"github.com/assaydb/assay/storage/plural"
)

// maxPatternBytes bounds the source of a regular expression; RE2 itself bounds the work.
const maxPatternBytes = 16 << 10

// regexpCache holds the last compiled regular expression of a call. Constant patterns are compiled with the program, so
// that errors surface before any row is read.
type regexpCache struct {
	re         *regexp.Regexp
	text, mode string
	modeArg    int
	matcher    *dfa.Matcher
}

// withRegexp returns a row function that passes the row's compiled pattern to do.
func withRegexp(c *Call, modeArg int, do func(*row, *dfa.Matcher) error) (rowFunc, error) {
	p, err := newRegexpCache(c, modeArg)
	if err != nil {
		return nil, err
	}
	return func(r *row) error {
		re, err := p.get(r)
		if err != nil {
			return err
		}
		switch {
		case p.matcher == nil && !r.noKernels:
			p.matcher = dfa.New(re)
		case p.matcher == nil || p.matcher.Regexp() != re: // a pattern that changes may do so in every row
			p.matcher = dfa.Plain(re)
		}
		return do(r, p.matcher)
	}, nil
}

func newRegexpCache(c *Call, modeArg int) (*regexpCache, error) {
	p := &regexpCache{modeArg: modeArg}
	constant := func(i int) (string, bool) {
		if i >= len(c.Operands) {
			return "", true
		}
		l, ok := c.Operands[i].(*Literal)
		if !ok || l.Value.Null {
			return "", false
		}
		return l.Value.S, true
	}
	text, okText := constant(1)
	mode, okMode := constant(modeArg)
	if okText && okMode {
		return p, p.compile(text, mode)
	}
	return p, nil
}

func (p *regexpCache) compile(text, mode string) error {
	flags, insensitive := "", false
	for _, c := range mode {
		switch c {
		case 'c':
			insensitive = false
		case 'i':
			insensitive = true
		case 'm':
			flags += "m"
		case 'n':
			flags += "s"
		case 'u':
		default:
			return errs.New(errs.Meaning, "bad-regexp", "regular expression mode %q is unknown", mode).
				WithHint("use letters of c, i, m, n and u")
		}
	}

	if insensitive {
		flags += "i"
	}
	if len(text) > maxPatternBytes {
		return errs.New(errs.Limit, "bad-regexp", "the regular expression has %d bytes, more than %d",
			len(text), maxPatternBytes)
	}

	source := text
	if flags != "" {
		source = "(?" + flags + ")" + text
	}

	re, err := regexp.Compile(source) // first as it was written, which an error quotes
	if wide := withUnicodeClasses(source); err == nil && wide != source {
		re, err = regexp.Compile(wide)
	}
	if err != nil {
		e := errs.New(errs.Meaning, "bad-regexp", "the regular expression is not valid RE2: %v", err)
		e.MySQL = 1139
		return e.WithHint(
			"RE2 has no look-around and no back references; see https://github.com/google/re2/wiki/Syntax")
	}
	p.re, p.text, p.mode = re, text, mode
	return nil
}

// get returns the expression for the current row.
func (p *regexpCache) get(r *row) (*regexp.Regexp, error) {
	mode := p.mode
	if p.modeArg < len(r.in) {
		if string(r.text(p.modeArg)) != p.mode {
			mode = string(r.text(p.modeArg))
		}
	} else {
		mode = ""
	}
	if p.re != nil && string(r.text(1)) == p.text && mode == p.mode {
		return p.re, nil
	}
	err := p.compile(string(r.text(1)), mode)
	return p.re, err
}

func regexpLike(c *Call) (rowFunc, error) {
	var filter literalFilter
	var first *dfa.Matcher // the only one with a filter
	return withRegexp(c, 2, func(r *row, m *dfa.Matcher) error {
		if first == nil && !r.noKernels {
			first, filter = m, newLiteralFilter(m.Regexp())
		}
		if m == first {
			r.setBool(filter.match(m, r.text(0)))
		} else {
			r.setBool(m.Match(r.text(0)))
		}
		return nil
	})
}

// startOffset returns the byte offset of the position argument; false when it lies outside the text.
func (r *row) startOffset(arg int, s []byte) (int, bool) {
	if arg >= len(r.in) {
		return 0, true
	}
	n := r.i64(arg)
	if n == charCount(s)+1 {
		return len(s), true
	}
	i, ok := charAt(s, n)
	return i, ok && n > 0
}

func (r *row) argOr(arg int, otherwise int64) int64 {
	if arg < len(r.in) {
		return r.i64(arg)
	}
	return otherwise
}

// matchList is the buffer for the matches in one text.
type matchList struct {
	groups    bool // a match includes the positions of its groups
	positions []int
}

// width returns the number of positions per match.
func (l *matchList) width(m *dfa.Matcher) int {
	if l.groups {
		return 2 + 2*m.Regexp().NumSubexp()
	}
	return 2
}

// first returns the positions of up to n matches, or of all if n < 0.
func (l *matchList) first(m *dfa.Matcher, s []byte, n int) []int {
	if l.groups {
		l.positions = m.AppendSubmatches(l.positions[:0], s, n)
	} else {
		l.positions = m.AppendMatches(l.positions[:0], s, n)
	}
	return l.positions
}

// nth returns the positions of the nth match, counting from 1, or nil.
func (l *matchList) nth(m *dfa.Matcher, s []byte, n int64) []int {
	count := int(min(max(n, 1), MaxTextBytes))
	if at := (count - 1) * l.width(m); at < len(l.first(m, s, count)) {
		return l.positions[at:]
	}
	return nil
}

func regexpSubstr(c *Call) (rowFunc, error) {
	var matches matchList
	return withRegexp(c, 4, func(r *row, m *dfa.Matcher) error {
		s := r.text(0)
		from, ok := r.startOffset(2, s)
		if !ok {
			return nil
		}
		if at := matches.nth(m, s[from:], r.argOr(3, 1)); at != nil {
			r.setBytes(s[from+at[0] : from+at[1]])
		}
		return nil
	})
}

func regexpExtract(c *Call) (rowFunc, error) {
	var matches matchList
	return withRegexp(c, 3, func(r *row, m *dfa.Matcher) error {
		group, groups := r.argOr(2, 0), m.Regexp().NumSubexp()
		if group < 0 || group > int64(groups) {
			return errs.New(errs.Meaning, "bad-regexp", "the regular expression has %s, but group %d was requested",
				plural.Count(groups, "group"), group)
		}

		matches.groups = group > 0
		if at := matches.nth(m, r.text(0), 1); at != nil && at[2*group] >= 0 {
			r.setBytes(r.text(0)[at[2*group]:at[2*group+1]])
		}
		return nil
	})
}

func regexpCount(c *Call) (rowFunc, error) {
	var matches matchList
	return withRegexp(c, 2, func(r *row, m *dfa.Matcher) error {
		r.setInt(int64(len(matches.first(m, r.text(0), -1)) / 2))
		return nil
	})
}

func regexpInstr(c *Call) (rowFunc, error) {
	var matches matchList
	return withRegexp(c, 5, func(r *row, m *dfa.Matcher) error {
		s := r.text(0)
		r.setInt(0)
		from, ok := r.startOffset(2, s)
		if !ok {
			return nil
		}
		if at := matches.nth(m, s[from:], r.argOr(3, 1)); at != nil {
			end := at[0]
			if r.argOr(4, 0) == 1 {
				end = at[1]
			}
			r.setInt(charCount(s[:from+end]) + 1)
		}
		return nil
	})
}

func regexpReplace(c *Call) (rowFunc, error) {
	var matches matchList
	var class *charClass
	var first *dfa.Matcher // the only one with a class
	return withRegexp(c, 5, func(r *row, m *dfa.Matcher) error {
		if first == nil && !r.noKernels {
			first, class = m, newCharClass(m.Regexp())
		}
		s, text, n := r.text(0), r.text(2), r.argOr(4, 0)
		matches.groups = !isPlainReplacement(text)
		everywhere := r.argOr(3, 1) == 1 && n <= 0
		if m == first && class != nil && everywhere && len(s)*len(text) <= MaxTextBytes && !matches.groups {
			r.extend(func(dst []byte) []byte { return class.replace(dst, s, text) })
			return nil
		}

		from, ok := r.startOffset(3, s)
		if !ok {
			r.setBytes(s)
			return nil
		}

		r.setBytes(s[:from])
		if s = s[from:]; n > 0 {
			return r.replaceAll(m.Regexp(), s, matches.nth(m, s, n), matches.width(m), text)
		}
		return r.replaceAll(m.Regexp(), s, matches.first(m, s, -1), matches.width(m), text)
	})
}

// replaceAll appends s with the text instead of each match, which has so many positions.
func (r *row) replaceAll(re *regexp.Regexp, s []byte, positions []int, width int, text []byte) error {
	at, limit, template := 0, len(r.out.Data)+MaxTextBytes, replacement(text)
	for match := range slices.Chunk(positions, width) {
		if len(r.out.Data) > limit {
			return errTooLong
		}
		r.setBytes(s[at:match[0]])
		r.out.Data = re.Expand(r.out.Data, template, s, match)
		at = match[1]
	}
	r.setBytes(s[at:])
	return nil
}

func isPlainReplacement(s []byte) bool {
	return bytes.IndexByte(s, '$') < 0 && bytes.IndexByte(s, '\\') < 0
}

// replacement turns MySQL's (ICU's) $1 and \$ into the template form of Go's regexp, in which $1x would name a group.
func replacement(s []byte) []byte {
	if isPlainReplacement(s) {
		return s
	}

	var out []byte
	for i := 0; i < len(s); i++ {
		switch c := s[i]; {
		case c == '\\' && i+1 < len(s):
			i++
			if s[i] == '$' {
				out = append(out, '$')
			}
			out = append(out, s[i])
		case c == '$' && i+1 < len(s) && s[i+1] >= '0' && s[i+1] <= '9':
			out = append(out, '$', '{', s[i+1], '}')
			i++
		case c == '$':
			out = append(out, '$', '$')
		default:
			out = append(out, c)
		}
	}
	return out
}
