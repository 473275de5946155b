package bind

import (
	"slices"
	"strings"
	"unicode"

	"github.com/assaydb/assay/planner/sqlparse"
)

// "x" is a string in MySQL and a name in most other dialects. It stays a string, with a warning wherever a name is
// likely meant.

// warnQuotedName warns of a string in double quotes that resembles a column or an alias in reach.
func (b *Binder) warnQuotedName(c clause, l *sqlparse.Literal) {
	letters := alphanumeric(l.Text)
	for around := b.around; c.scope != nil; c, around = around.clause, around.around {
		if c.resolves(&sqlparse.Column{Name: l.Text}) {
			b.warn(l.Pos, "quoted-column", "%q is a string here, not the column of that name; quote names with backticks", l.Text)
			return
		}
		// A load replaces some punctuation of a header: "Glucose (mg/dL)" becomes `Glucose (mg_dL)`.
		for _, col := range c.scope.cols {
			if letters != "" && !col.hidden && alphanumeric(col.name) == letters {
				b.warn(l.Pos, "quoted-column", "%q is a string here; for the column write `%s`", l.Text, col.name)
				return
			}
		}
		if around == nil {
			return
		}
	}
}

// warnQuotedConstant warns of a string in double quotes where a constant makes little sense: a misspelled name.
func (b *Binder) warnQuotedConstant(s *scope, e sqlparse.Expr) {
	l, ok := e.(*sqlparse.Literal)
	if !ok || !l.Quoted || l.Kind != sqlparse.StringLiteral || len(s.cols) == 0 {
		return
	}
	if !slices.ContainsFunc(b.Warnings, func(w Warning) bool { return w.Code == "quoted-column" && w.Pos == l.Pos }) {
		b.warn(l.Pos, "quoted-column", "%q is a string here, the same in every row; quote names with backticks", l.Text)
	}
}

// looksLikeHeader tells names with units and underscores from the plain words that are selected as labels.
func looksLikeHeader(text string) bool { return strings.ContainsAny(text, "([/%_") }

// alphanumeric returns the letters and digits of a name in lower case.
func alphanumeric(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, name)
}
