package expr

import (
	"bytes"
	"regexp"
	"regexp/syntax"
	"slices"
	"unicode/utf8"

	"github.com/assaydb/assay/storage/expr/dfa"
)

// maxLiterals is the number of substring searches that still cost less than one run of a regular expression.
const maxLiterals = 4

// literalFilter holds texts of which every match contains one. Searching for them spares most rows the slower
// regular expression. The zero value knows nothing.
type literalFilter struct {
	literals [][]byte
	exact    bool // a text that contains one matches
}

// match is m.Match for the expression that the filter belongs to.
func (f literalFilter) match(m *dfa.Matcher, text []byte) bool {
	if f.literals != nil && !slices.ContainsFunc(f.literals, func(l []byte) bool { return bytes.Contains(text, l) }) {
		return false
	}
	return f.exact || m.Match(text)
}

func newLiteralFilter(re *regexp.Regexp) literalFilter {
	tree, err := syntax.Parse(re.String(), syntax.Perl)
	if err != nil {
		return literalFilter{}
	}
	return literalsOf(tree)
}

func literalsOf(re *syntax.Regexp) (f literalFilter) {
	switch re.Op {
	case syntax.OpLiteral: // U+FFFD also matches invalid bytes, and a surrogate cannot be encoded
		if text := []byte(string(re.Rune)); re.Flags&syntax.FoldCase == 0 && !bytes.ContainsRune(text, utf8.RuneError) {
			return literalFilter{[][]byte{text}, true}
		}
	case syntax.OpCapture, syntax.OpPlus:
		return literalsOf(re.Sub[0])
	case syntax.OpConcat:
		for _, sub := range re.Sub {
			if part := literalsOf(sub); part.shortest() > f.shortest() {
				f.literals = part.literals
			}
		}
	case syntax.OpAlternate:
		f.exact = true
		for _, sub := range re.Sub {
			part := literalsOf(sub)
			f.literals, f.exact = append(f.literals, part.literals...), f.exact && part.exact
			if part.literals == nil || len(f.literals) > maxLiterals {
				return literalFilter{}
			}
		}
	}
	return f
}

// shortest returns the length of the shortest literal. The longer, the fewer texts pass.
func (f literalFilter) shortest() int {
	if f.literals == nil {
		return 0
	}
	return len(slices.MinFunc(f.literals, func(a, b []byte) int { return len(a) - len(b) }))
}
