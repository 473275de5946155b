package bind

import (
	"strings"
	"unicode"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
)

// warnQuotedName warns about a double-quoted string that resembles a column or alias in scope. "x" is a string in
// MySQL, and here, but an identifier in most other dialects.
func (r *resolver) warnQuotedName(c clause, l *sqlparse.Literal) {
	letters := alphanumeric(l.Text)
	for outer := r.outer; c.scope != nil; c, outer = outer.clause, outer.parent {
		if c.resolves(&sqlparse.Column{Name: l.Text}) {
			r.report.Warn(l.Pos, "quoted-column",
				"%q is a string here, not the column of that name; quote names with backticks, "+
					"or set dialect=athena or ansi_quotes=1", l.Text)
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

// checkStoredName refuses to store the name of a column in place of its values. The later reader would not see a
// warning. An alias says that the word is meant.
func (s *selectBinder) checkStoredName(it sqlparse.SelectItem) error {
	l, ok := it.Expr.(*sqlparse.Literal)
	if !ok || !s.totals.stores || it.Alias != "" || !s.report.Warned(l.Pos, "quoted-column") {
		return nil
	}
	return s.report.Errorf(l.Pos, errs.Meaning, "quoted-column", 1064, "%q is a string without dialect=athena or "+
		"ansi_quotes=1, so this would store that word in every row", l.Text).
		WithHint("set dialect=athena or ansi_quotes=1, or write the column in backticks; write a word in single quotes")
}
