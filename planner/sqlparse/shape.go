package sqlparse

import "github.com/assaydb/assay/planner/sqlparse/internal/lex"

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
