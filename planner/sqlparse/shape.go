package sqlparse

import (
	"strings"

	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
)

// maxShapeBytes is how much of a statement Shape reads.
const maxShapeBytes = 8 << 10

// Shape returns a statement without its comments, and with ? for each literal and each name that keep rejects. A long
// or malformed statement ends in "...".
func Shape(text string, options Options, keep func(name string) bool) string {
	source, err := lex.NewSource(text[:min(len(text), maxShapeBytes)], options)
	if err != nil {
		return ""
	}
	if source.Tokenize() != nil || len(text) > maxShapeBytes {
		return source.Shape(keep) + " ..."
	}
	return source.Shape(keep)
}

// WithoutLiterals is the Shape of a statement that has run, so that all its names are names. The options with which it
// ran may be unknown, so whatever could be a string or a comment counts as one.
func WithoutLiterals(text string) string {
	text, cut := strings.CutSuffix(text, " ...") // it may be a shape already
	shape := Shape(text, Options{DashComments: true}, func(string) bool { return true })
	if cut {
		return strings.TrimSuffix(shape, " ...") + " ..."
	}
	return shape
}
