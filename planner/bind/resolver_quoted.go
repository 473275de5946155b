package bind

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// warnQuotedName warns about a double-quoted string that resembles a column or alias in scope. "x" is a string in
// MySQL, and here, but an identifier in most other dialects.
func (r *resolver) warnQuotedName(c clause, l *sqlparse.Literal) {
	letters := alphanumeric(l.Text)
	for outer := r.outer; c.scope != nil; c, outer = outer.clause, outer.parent {
		if c.resolves(&sqlparse.Column{Name: l.Text}) {
			r.report.WarnWithFix(l.Pos, "quoted-column", fmt.Sprintf("%q is a string here, not the column of that "+
				"name; quote names with backticks, or set dialect=athena or ansi_quotes=1", l.Text), nameFix(l, l.Text))
			return
		}

		// A load replaces some punctuation of a header: "Glucose (mg/dL)" becomes `Glucose (mg_dL)`.
		for _, col := range c.scope.cols {
			resembles := spells(l.Text, col.name) || len(letters) > maxAbbreviation && alphanumeric(col.name) == letters
			if resembles && !col.hidden && !col.denied {
				message := fmt.Sprintf("%q is a string here; for the column write `%s`", l.Text, col.name)
				r.report.WarnWithFix(l.Pos, "quoted-column", message, nameFix(l, col.name))
				return
			}
		}

		if outer == nil {
			return
		}
	}
}

// maxAbbreviation is the most letters of a word such as "N/A", which resembles the column na only by chance.
const maxAbbreviation = 2

func nameFix(l *sqlparse.Literal, name string) sqlparse.Fix {
	return sqlparse.Fix{Pos: l.Pos, Text: "`" + strings.ReplaceAll(name, "`", "``") + "`"}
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
	if !s.totals.stores || it.Alias != "" {
		return nil
	}
	l := quotedInPlaceOfColumn(it.Expr, func(text string) bool {
		return slices.ContainsFunc(s.scope.cols, func(c scopeColumn) bool { return !c.denied && spells(text, c.name) })
	})
	if l == nil {
		return nil
	}
	return s.report.Errorf(l.Pos, errs.Meaning, "quoted-column", 1064, "%q is a string without dialect=athena or "+
		"ansi_quotes=1, so this would store that word in every row", l.Text).
		WithHint("set dialect=athena or ansi_quotes=1, or write the column in backticks; write a word in single quotes")
}

// CheckQuotedCondition refuses the WHERE of an UPDATE or DELETE if it tests the name of a column in place of its
// values: "gender" <> 'f' holds for every row. where may be nil.
func (b *Binder) CheckQuotedCondition(where sqlparse.Expr, t *schema.Table) error {
	switch e := where.(type) {
	case *sqlparse.Not:
		return b.CheckQuotedCondition(e.Operand, t)
	case *sqlparse.Logic:
		for _, term := range e.Operands {
			if err := b.CheckQuotedCondition(term, t); err != nil {
				return err
			}
		}
		return nil
	case *sqlparse.In:
		if e.Query != nil {
			where = e.Operand
		}
	}

	l := quotedInPlaceOfColumn(where, func(text string) bool {
		return slices.ContainsFunc(t.Columns, func(c schema.Column) bool { return spells(text, c.Name) })
	})
	if l == nil {
		return nil
	}
	return b.reporter().Errorf(l.Pos, errs.Meaning, "quoted-column", 1064, "%q is a string without dialect=athena or "+
		"ansi_quotes=1, so this would test that word and not the column", l.Text).
		WithHint("set dialect=athena or ansi_quotes=1, or write the column in backticks; write a word in single quotes")
}

// quotedInPlaceOfColumn returns a double-quoted string in e that is a column's name, or nil. Beside a real column, as
// in kind = "note", the word is probably meant.
func quotedInPlaceOfColumn(e sqlparse.Expr, isColumn func(string) bool) (found *sqlparse.Literal) {
	if columns, subqueries := sqlparse.References(e); len(columns) > 0 || subqueries {
		return nil
	}
	sqlparse.Rewrite(e, func(x sqlparse.Expr) sqlparse.Expr {
		if l, ok := x.(*sqlparse.Literal); ok && l.Quoted && l.Kind == sqlparse.StringLiteral && isColumn(l.Text) {
			found = l
		}
		return x
	})
	return found
}

// spells reports whether a text is a name, perhaps with other punctuation in the same places. "N/A" is not na.
func spells(text, name string) bool {
	letters := alphanumeric(text)
	return strings.EqualFold(text, name) || letters != "" && len(text) == len(name) && letters == alphanumeric(name)
}
