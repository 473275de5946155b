package expr

import (
	"bytes"
	"regexp"
	"unicode/utf8"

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
}

// withRegexp returns a row function that passes the row's compiled pattern to do.
func withRegexp(c *Call, modeArg int, do func(*row, *regexp.Regexp) error) (rowFunc, error) {
	p, err := newRegexpCache(c, modeArg)
	if err != nil {
		return nil, err
	}
	return func(r *row) error {
		re, err := p.get(r)
		if err != nil {
			return err
		}
		return do(r, re)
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
	var matcher *dfa.Matcher
	var first *regexp.Regexp // only it gets both, since a pattern that changes may do so in every row
	return withRegexp(c, 2, func(r *row, re *regexp.Regexp) error {
		if first == nil && !r.noKernels {
			first, filter, matcher = re, newLiteralFilter(re), dfa.New(re)
		}
		if re == first {
			r.setBool(filter.match(matcher, r.text(0)))
		} else {
			r.setBool(re.Match(r.text(0)))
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
	if n == int64(utf8.RuneCount(s))+1 {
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

// occurrence finds the nth match at or after a byte offset.
func occurrence(re *regexp.Regexp, s []byte, from int, n int64) []int {
	var m []int
	if n <= 1 {
		m = re.FindIndex(s[from:])
	} else if all := re.FindAllIndex(s[from:], int(min(n, MaxTextBytes))); int64(len(all)) == n {
		m = all[n-1]
	}
	for i := range m {
		m[i] += from
	}
	return m
}

func regexpSubstr(c *Call) (rowFunc, error) {
	return withRegexp(c, 4, func(r *row, re *regexp.Regexp) error {
		s := r.text(0)
		from, ok := r.startOffset(2, s)
		if !ok {
			return nil
		}
		if m := occurrence(re, s, from, r.argOr(3, 1)); m != nil {
			r.setBytes(s[m[0]:m[1]])
		}
		return nil
	})
}

func regexpExtract(c *Call) (rowFunc, error) {
	return withRegexp(c, 3, func(r *row, re *regexp.Regexp) error {
		group := r.argOr(2, 0)
		if group < 0 || group > int64(re.NumSubexp()) {
			return errs.New(errs.Meaning, "bad-regexp", "the regular expression has %s, but group %d was requested",
				plural.Count(re.NumSubexp(), "group"), group)
		}
		if m := re.FindSubmatchIndex(r.text(0)); m != nil && m[2*group] >= 0 {
			r.setBytes(r.text(0)[m[2*group]:m[2*group+1]])
		}
		return nil
	})
}

func regexpCount(c *Call) (rowFunc, error) {
	return withRegexp(c, 2, func(r *row, re *regexp.Regexp) error {
		r.setInt(int64(len(re.FindAllIndex(r.text(0), -1))))
		return nil
	})
}

func regexpInstr(c *Call) (rowFunc, error) {
	return withRegexp(c, 5, func(r *row, re *regexp.Regexp) error {
		s := r.text(0)
		r.setInt(0)
		from, ok := r.startOffset(2, s)
		if !ok {
			return nil
		}
		if m := occurrence(re, s, from, r.argOr(3, 1)); m != nil {
			end := m[0]
			if r.argOr(4, 0) == 1 {
				end = m[1]
			}
			r.setInt(int64(utf8.RuneCount(s[:end])) + 1)
		}
		return nil
	})
}

func regexpReplace(c *Call) (rowFunc, error) {
	var class *charClass
	var first *regexp.Regexp // as in regexpLike
	return withRegexp(c, 5, func(r *row, re *regexp.Regexp) error {
		if first == nil && !r.noKernels {
			first, class = re, newCharClass(re)
		}
		s, text := r.text(0), r.text(2)
		everywhere := r.argOr(3, 1) == 1 && r.argOr(4, 0) <= 0
		if re == first && class != nil && everywhere && len(s)*len(text) <= MaxTextBytes && isPlainReplacement(text) {
			r.extend(func(dst []byte) []byte { return class.replace(dst, s, text) })
			return nil
		}

		from, ok := r.startOffset(3, s)
		if !ok {
			r.setBytes(s)
			return nil
		}

		template := replacement(text)
		n := r.argOr(4, 0)
		matches := re.FindAllSubmatchIndex(s[from:], -1)
		if n > 0 {
			matches = matches[min(int(n)-1, len(matches)):min(int(n), len(matches))]
		}
		r.setBytes(s[:from])
		return r.replaceAll(re, s[from:], matches, template)
	})
}

func (r *row) replaceAll(re *regexp.Regexp, s []byte, matches [][]int, template []byte) error {
	at, limit := 0, len(r.out.Data)+MaxTextBytes
	for _, m := range matches {
		if len(r.out.Data) > limit {
			return errTooLong
		}
		r.setBytes(s[at:m[0]])
		r.out.Data = re.Expand(r.out.Data, template, s, m)
		at = m[1]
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
