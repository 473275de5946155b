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
// ran may be unknown, so whatever could be a string or a comment counts as one. An alias with a digit
// goes too, since it may be a patient's number.
func WithoutLiterals(text string) string {
	text, cut := strings.CutSuffix(text, " ...") // it may be a shape already
	options := Options{DashComments: true}
	var needs Needs
	if len(text) <= maxShapeBytes || hasQuery(text[:maxShapeBytes]) { // a long list of VALUES is not parsed again
		_, needs, _ = ParseNeeds(text, options)
	}
	shape := Shape(text, options, func(name string) bool {
		return !strings.ContainsAny(name, "0123456789") || !needs.IsAlias(name)
	})
	if cut {
		return strings.TrimSuffix(shape, " ...") + " ..."
	}
	return shape
}

func hasQuery(text string) bool { return strings.Contains(strings.ToUpper(text), "SELECT") }
