package bind

import (
	"strings"
	"unicode"

	"github.com/assaydb/assay/planner/sqlparse"
)

// warnQuotedName warns about a double-quoted string that resembles a column or alias in scope. "x" is a string in
// MySQL, and here, but an identifier in most other dialects.
func (r *resolver) warnQuotedName(c clause, l *sqlparse.Literal) {
	letters := alphanumeric(l.Text)
	for outer := r.outer; c.scope != nil; c, outer = outer.clause, outer.parent {
		if c.resolves(&sqlparse.Column{Name: l.Text}) {
			r.report.Warn(l.Pos, "quoted-column",
				"%q is a string here, not the column of that name; quote names with backticks", l.Text)
			return
		}

		// A load replaces some punctuation of a header: "Glucose (mg/dL)" becomes `Glucose (mg_dL)`.
		for _, col := range c.scope.cols {
			if letters != "" && !col.hidden && !col.denied && alphanumeric(col.name) == letters {
				r.report.Warn(l.Pos, "quoted-column", "%q is a string here; for the column write `%s`",
					l.Text, col.name)
				return
			}
		}

		if outer == nil {
			return
		}
	}
}

// warnQuotedConstant warns about a double-quoted string where a constant makes little sense. It is probably a
// misspelled name.
func (r *resolver) warnQuotedConstant(s *scope, e sqlparse.Expr) {
	l, ok := e.(*sqlparse.Literal)
	if !ok || !l.Quoted || l.Kind != sqlparse.StringLiteral || len(s.cols) == 0 {
		return
	}
	if !r.report.Warned(l.Pos, "quoted-column") {
		r.report.Warn(l.Pos, "quoted-column", "%q is a string here, the same in every row; quote names with backticks",
			l.Text)
	}
}

// looksLikeHeader distinguishes column names with units or underscores from plain words selected as labels.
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
