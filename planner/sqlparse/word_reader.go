package sqlparse

import (
	"slices"
	"strconv"
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"

	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
)

// wordReader reads the tokens of a statement that Vitess does not parse. The first error sticks and ends the input.
// Errors say what was expected and never quote what was found, which may be a password.
type wordReader struct {
	src *lex.Source
	at  int
	err error
}

func (r *wordReader) done() bool { return r.at >= len(r.src.Tokens) }

func (r *wordReader) pos() Pos {
	if r.done() {
		return Pos{Offset: r.src.End, Length: 1}
	}
	return r.src.Tokens[r.at].Pos()
}

// fail reports what should stand at the current token.
func (r *wordReader) fail(expected string) {
	if r.err == nil {
		r.err = r.src.Invalidf(r.pos(), "syntax-error", 1064, "syntax error: expected %s", expected)
	}
	r.at = len(r.src.Tokens)
}

// reject is fail for the token just read.
func (r *wordReader) reject(expected string) {
	r.at--
	r.fail(expected)
}

// accept consumes the first of the phrases that comes next. A phrase is keywords or symbols, separated by spaces.
func (r *wordReader) accept(phrases ...string) bool {
	return slices.ContainsFunc(phrases, func(phrase string) bool {
		at := r.at
		for word := range strings.FieldsSeq(phrase) {
			if !strings.EqualFold(r.src.RawAt(at), word) {
				return false
			}
			at++
		}
		r.at = at
		return true
	})
}

func (r *wordReader) expect(phrase string) {
	if !r.accept(phrase) {
		r.fail(phrase)
	}
}

// token consumes the current token if it has one of the types.
func (r *wordReader) token(expected string, types ...int) string {
	if r.done() || !slices.Contains(types, r.src.TypeAt(r.at)) {
		r.fail(expected)
		return ""
	}
	r.at++
	return r.src.Tokens[r.at-1].Value
}

// name reads a word, a quoted name or a string.
func (r *wordReader) name() string {
	if !r.done() && r.src.UpperWord(r.src.Tokens[r.at]) != "" {
		r.at++
		return r.src.RawAt(r.at - 1)
	}
	name := r.token("a name", vt.ID, vt.STRING)
	if name == "" {
		r.reject("a name")
	}
	return name
}

func (r *wordReader) text() string { return r.token("a string in single quotes", vt.STRING) }

func (r *wordReader) count() int64 {
	n, err := strconv.ParseInt(r.token("a whole number", vt.INTEGRAL), 10, 64)
	if err != nil {
		r.reject("a smaller number")
	}
	return n
}

// value reads a constant as text.
func (r *wordReader) value() string {
	switch {
	case r.accept("TRUE"):
		return "1"
	case r.accept("FALSE"):
		return "0"
	case r.accept("DATE", "TIMESTAMP"):
		return r.text()
	case r.accept("-"):
		return "-" + r.token("a number", vt.INTEGRAL, vt.DECIMAL)
	}
	return r.token("a string in single quotes or a number", vt.STRING, vt.INTEGRAL, vt.DECIMAL)
}

// readList reads items separated by commas.
func readList[T any](r *wordReader, item func() T) []T {
	list := []T{item()}
	for r.accept(",") {
		list = append(list, item())
	}
	return list
}

// parenthesized reads a list in parentheses or, without them, a single item.
func (r *wordReader) parenthesized(item func() string) []string {
	if !r.accept("(") {
		return []string{item()}
	}
	defer r.expect(")")
	return readList(r, item)
}
