package reported

import (
	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/rollup"
)

// A word such as "haemolysed" says that there is no number, so a figure is right to leave it out. A word with a digit,
// such as "5.9 mg", may be a number that the figure lacks. Any word counts where a cell is returned or stored as NULL.

// hasDigit tests a text companion for a word that can make a figure wrong. It reads the rows.
func hasDigit(word expr.Expr) expr.Expr { return predicate("regexp", word, literal.Text(`\p{Nd}`)) }

// mayHaveDigit is a test that rollups can answer. It holds wherever hasDigit does, and for all words in a rollup of
// version 0.6.
func mayHaveDigit(word expr.Expr) expr.Expr {
	return predicate("regexp", word, literal.Text(rollup.DigitPattern))
}

// lostWordWithDigit is the word of what is computed from a word with a digit.
func lostWordWithDigit() expr.Expr { return literal.Text("?0") }
