package expr

import "slices"

// maxSubexpressions bounds the quadratic search for duplicates.
const maxSubexpressions = 200

// ExtractCommon eliminates common subexpressions from a list. once holds the extracted subexpressions, if any. rest is
// the list with column references in their place, numbered from columns. Fold the list first to remove dead branches.
//
// A subexpression is extracted only if some occurrence is evaluated for every row anyway, like the first condition of a
// CASE but not its branches. Extraction therefore adds neither work nor errors.
func ExtractCommon(list []Expr, columns int) (once, rest []Expr) {
	f := &subexpressionFinder{}
	for _, e := range list {
		f.find(e, true)
	}

	if len(f.parts) > maxSubexpressions {
		return nil, list
	}

	// Outermost first, so that nested subexpressions then occur only once.
	slices.SortStableFunc(f.parts, func(a, b *subexpression) int { return b.depth - a.depth })
	rest = list
	for _, p := range f.parts {
		if p.occurrences < 2 || !p.always {
			continue
		}
		column := &Column{Index: columns + len(once), Name: Format(p.expr), Typ: p.expr.Type()}
		changed, places := replaceAll(rest, p.expr, column)
		if places > 1 {
			once, rest = append(once, p.expr), changed
		}
	}
	return once, rest
}

// subexpression is a candidate for extraction.
type subexpression struct {
	expr               Expr
	occurrences, depth int
	always             bool // some occurrence is evaluated for every row
}

type subexpressionFinder struct{ parts []*subexpression }

// find collects the subexpressions of e. always means that e is evaluated for every row and its errors fail the query.
func (f *subexpressionFinder) find(e Expr, always bool) (depth int) {
	args := e.Args()
	if len(args) == 0 || len(f.parts) > maxSubexpressions {
		return 0
	}

	for i, a := range args {
		depth = max(depth, f.find(a, always && alwaysEvaluated(e, i)))
	}

	depth++
	if len(Columns(e)) < 2 { // dictNode already makes single-column expressions cheap
		return depth
	}

	for _, p := range f.parts {
		if p.depth == depth && Equal(p.expr, e) {
			p.occurrences++
			p.always = p.always || always
			return depth
		}
	}
	f.parts = append(f.parts, &subexpression{expr: e, occurrences: 1, depth: depth, always: always})
	return depth
}

// alwaysEvaluated reports whether an operand is known to be evaluated whenever e is, with its errors propagated.
func alwaysEvaluated(e Expr, operand int) bool {
	switch x := e.(type) {
	case *Case:
		return operand == 0
	case *Cast:
		return !x.Try
	case *In:
		return true
	case *Call:
		switch x.Name {
		case "+", "-", "*", "/", "%", "div", "=", "<>", "<", "<=", ">", ">=":
			return true
		}
	}
	return false
}

// replaceAll replaces each occurrence of part with column and counts the replacements.
func replaceAll(list []Expr, part Expr, column *Column) (out []Expr, places int) {
	out = make([]Expr, len(list))
	for i, e := range list {
		out[i] = Rewrite(e, func(x Expr) Expr {
			if len(x.Args()) > 0 && Equal(x, part) {
				places++
				return column
			}
			return x
		})
	}
	return out, places
}
