package reported

import (
	"slices"

	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/rollup"
	"github.com/assaydb/assay/storage/schema"
)

// A word such as "haemolysed" says that there is no number, so a figure is right to leave it out. A word with a digit,
// such as "5.9 mg", may be a number that the figure lacks. Any word counts where a cell is returned or stored as NULL.

// wordUses has the words with which a query deals by itself. Tests for particular words are left to the probes.
type wordUses struct {
	used  map[part]bool // see noteWordsOfFormula
	shown map[part]bool // it counts all of them, or groups by them
}

// excuse reports whether a figure may leave words out. A comparison that drops their rows also hides them from a count.
func (w wordUses) excuse(f finding) bool {
	dropsRows := f.use == compared && f.at.use == compared
	return w.used[f.part] || w.shown[f.part] && !dropsRows
}

// noteWord records that the expression at the checker's place reads a word.
func (c *checker) noteWord(word part, use Use) {
	switch {
	case c.at == nil || c.at.use == compared || c.at.use == Deferred:
	case use == compared:
		c.at.testsWord = true
	case !c.at.testsWord:
		remember(&c.words.shown, word, true)
	}
}

// noteWordsOfFormula records the words among the origins of a formula that makes numbers of them, or that puts them in
// the place of their missing numbers.
func (c *checker) noteWordsOfFormula(e expr.Expr, in [][]origin, origins []origin) {
	for _, word := range origins {
		if word.base || word.role != schema.TextRole {
			continue
		}
		isNumber := func(o origin) bool { return o.base && o.samePart(word) }
		if e.Type().IsNumeric() || expr.AnyColumn(e, func(i int) bool { return slices.ContainsFunc(in[i], isNumber) }) {
			remember(&c.words.used, word.part, true)
		}
	}
}

// hasDigit tests a text companion for a word that can make a figure wrong. It reads the rows.
func hasDigit(word expr.Expr) expr.Expr { return predicate("regexp", word, literal.Text(`\p{Nd}`)) }

// mayHaveDigit is a test that rollups can answer. It holds wherever hasDigit does, and for all words in a rollup of
// version 0.6.
func mayHaveDigit(word expr.Expr) expr.Expr {
	return predicate("regexp", word, literal.Text(rollup.DigitPattern))
}

// lostWordWithDigit is the word of what is computed from a word with a digit.
func lostWordWithDigit() expr.Expr { return literal.Text("?0") }
