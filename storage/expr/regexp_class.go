package expr

import (
	"regexp"
	"regexp/syntax"
	"slices"
	"unicode/utf8"
)

// charClass is a regular expression for one character of a set, or for a run of them, like [^0-9] or \s+. Most calls of
// REGEXP_REPLACE clean texts by such a one, and a table does that without a search for every match.
type charClass struct {
	ranges []rune // the first and the last of each, ascending
	ascii  [utf8.RuneSelf]bool
	runs   bool
}

// newCharClass returns nil for any other expression.
func newCharClass(re *regexp.Regexp) *charClass {
	tree, err := syntax.Parse(re.String(), syntax.Perl)
	if err != nil {
		return nil
	}
	c := &charClass{runs: tree.Op == syntax.OpPlus && tree.Flags&syntax.NonGreedy == 0}
	if c.runs {
		tree = tree.Sub[0]
	}

	switch {
	case tree.Op == syntax.OpCharClass:
		c.ranges = tree.Rune
	case tree.Op == syntax.OpLiteral && len(tree.Rune) == 1 && tree.Flags&syntax.FoldCase == 0:
		c.ranges = []rune{tree.Rune[0], tree.Rune[0]}
	default:
		return nil
	}
	for i := range c.ascii {
		c.ascii[i] = c.has(rune(i))
	}
	return c
}

func (c *charClass) has(r rune) bool {
	i, found := slices.BinarySearch(c.ranges, r)
	return found || i%2 == 1
}

// replace appends s with the text instead of each match.
func (c *charClass) replace(dst, s, text []byte) []byte {
	inRun := false
	for i := 0; i < len(s); {
		size, matches := 1, c.ascii[s[i]%utf8.RuneSelf]
		if s[i] >= utf8.RuneSelf {
			var r rune
			r, size = utf8.DecodeRune(s[i:])
			matches = c.has(r)
		}

		switch {
		case !matches && size == 1:
			dst = append(dst, s[i])
		case !matches:
			dst = append(dst, s[i:i+size]...)
		case !inRun && len(text) > 0:
			dst = append(dst, text...)
		}
		i, inRun = i+size, matches && c.runs
	}
	return dst
}
