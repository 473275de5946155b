package definitions

import (
	"cmp"
	"maps"
	"math/big"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/schema"
)

// These functions tell a narrowed rule or query from a loosened one. They say false where they cannot prove it.

// isCovered reports whether each cell that a part shows is shown by one of some others, at least as clearly.
func isCovered(t *schema.Table, part access.Part, others []access.Part) bool {
	shown := access.TableView{Parts: []access.Part{part}}
	if part.HasNoRows() || (access.TableView{Parts: others}).Covers(shown) {
		return true
	}

	rows, proven := rowsOf(part), map[string]bool{}
	for _, c := range t.Columns {
		if part.Hidden[c.ID] {
			continue
		}
		allowed := "FALSE"
		for _, other := range others {
			if revealsNoMore(part.Masks[c.ID], other, c.ID) {
				allowed += " OR (" + rowsOf(other) + "\n)"
			}
		}
		if !proven[allowed] && !impliesText(rows, allowed) {
			return false
		}
		proven[allowed] = true
	}
	return true
}

func revealsNoMore(how access.Masking, other access.Part, column uint32) bool {
	theirs := other.Masks[column]
	switch {
	case how.Method == access.MaskNull, other.ShowsInClear(column):
		return true
	case other.Hidden[column]:
		return false
	}
	return how.Method == theirs.Method && how.Label == theirs.Label && how.Length <= theirs.Length
}

// rowsOf returns the condition on a part's rows, with the reader's attributes filled in.
func rowsOf(part access.Part) string {
	// A policy on an attribute that the reader lacks passes nothing, and has no SQL.
	passesNone := func(rule access.RowRule) bool {
		return slices.ContainsFunc(rule.Matches, func(m access.Match) bool { return len(m.Values) == 0 })
	}
	if slices.ContainsFunc(part.AllOf, passesNone) {
		return "FALSE"
	}
	part.AnyOf = slices.DeleteFunc(slices.Clone(part.AnyOf), passesNone)

	attributes := map[string][]string{}
	for _, rule := range slices.Concat(part.AnyOf, part.AllOf) {
		maps.Copy(attributes, rule.Attributes)
	}
	text, _ := sqlparse.WithAttributes(cmp.Or(part.Predicate(), "TRUE"), attributes) // an empty text proves nothing
	return text
}

func impliesText(premise, conclusion string) bool {
	p, _, badPremise := sqlparse.ParseCondition(premise)
	q, _, badConclusion := sqlparse.ParseCondition(conclusion)
	return badPremise == nil && badConclusion == nil && implies(withoutLists(p), withoutLists(q))
}

// withoutLists writes a IN (1, 2) as a = 1 OR a = 2, and a NOT IN (1, 2) as a <> 1 AND a <> 2.
func withoutLists(e sqlparse.Expr) sqlparse.Expr {
	return sqlparse.Rewrite(e, func(e sqlparse.Expr) sqlparse.Expr {
		in, ok := e.(*sqlparse.In)
		if !ok || in.Query != nil {
			return e
		}
		terms, operator := &sqlparse.Logic{Or: !in.Negate}, "="
		if in.Negate {
			operator = "<>"
		}
		for _, value := range in.List {
			term := &sqlparse.Call{Name: operator, Operator: true, Args: []sqlparse.Expr{in.Operand, value}}
			terms.Operands = append(terms.Operands, term)
		}
		return terms
	})
}

// implies reports whether q is true of every row of which p is.
func implies(p, q sqlparse.Expr) bool {
	from, _ := p.(*sqlparse.Logic)
	to, _ := q.(*sqlparse.Logic)
	switch {
	case isLiteral(p, sqlparse.FalseLiteral), isLiteral(q, sqlparse.TrueLiteral), sameSyntax(p, q):
		return true
	case from != nil && from.Or:
		return !slices.ContainsFunc(from.Operands, func(p sqlparse.Expr) bool { return !implies(p, q) })
	case to != nil && !to.Or:
		return !slices.ContainsFunc(to.Operands, func(q sqlparse.Expr) bool { return !implies(p, q) })
	case to != nil && slices.ContainsFunc(to.Operands, func(q sqlparse.Expr) bool { return implies(p, q) }):
		return true
	case from != nil:
		return slices.ContainsFunc(from.Operands, func(p sqlparse.Expr) bool { return implies(p, q) })
	}
	return tightensBound(p, q)
}

func isLiteral(e sqlparse.Expr, kind sqlparse.LiteralKind) bool {
	l, ok := e.(*sqlparse.Literal)
	return ok && l.Kind == kind
}

// tightensBound recognizes that age > 65 implies age >= 18.
func tightensBound(p, q sqlparse.Expr) bool {
	x, _ := p.(*sqlparse.Call)
	y, _ := q.(*sqlparse.Call)
	if !isBound(x) || !isBound(y) || !sameSyntax(x.Args[0], y.Args[0]) {
		return false
	}

	order, ok := compareLiterals(x.Args[1], y.Args[1])
	if y.Name[0] == '<' {
		order = -order
	}
	sameSide := y.Name != "=" && (x.Name == "=" || x.Name[0] == y.Name[0])
	return ok && sameSide && (order > 0 || order == 0 && strings.HasSuffix(y.Name, "="))
}

func isBound(c *sqlparse.Call) bool {
	return c != nil && len(c.Args) == 2 && slices.Contains([]string{"=", "<", "<=", ">", ">="}, c.Name)
}

// compareLiterals orders two numbers, or two dates.
func compareLiterals(a, b sqlparse.Expr) (order int, ok bool) {
	value := func(e sqlparse.Expr) (_ *big.Rat, isDate bool) {
		l, ok := e.(*sqlparse.Literal)
		if !ok {
			return nil, false
		}
		if l.Kind == sqlparse.IntegerLiteral || l.Kind == sqlparse.DecimalLiteral {
			number, _ := new(big.Rat).SetString(l.Text)
			return number, false
		}
		if day, err := time.Parse(time.DateOnly, l.Text); err == nil {
			return big.NewRat(day.Unix(), 1), true
		}
		return nil, false
	}
	x, xIsDate := value(a)
	y, yIsDate := value(b)
	if x == nil || y == nil || xIsDate != yIsDate {
		return 0, false
	}
	return x.Cmp(y), true
}

// narrows reports whether q is another query with fewer columns or rows, or with no rights of its own.
func (q query) narrows(other query) bool {
	if other.lends && !q.lends {
		return true
	}
	parse := func(q *query) *sqlparse.Select {
		stmt, _ := sqlparse.Parse(q.sql)
		q.sql = ""
		s, _ := stmt.(*sqlparse.Select)
		return s
	}
	next, old := parse(&q), parse(&other)
	switch {
	case next == nil, old == nil, q != other:
		return false
	case sameSyntax(next, old):
		return true
	}

	// Another condition gives other counts and other first rows, so only a plain list of columns will do.
	plain := &sqlparse.Select{Items: old.Items, From: next.From, Where: old.Where, OrderBy: old.OrderBy}
	if !sameSyntax(old, plain) || next.With != nil || slices.ContainsFunc(old.Items, isComputed) {
		return false
	}
	for _, item := range next.Items {
		shows := func(was sqlparse.SelectItem) bool {
			return sameSyntax(was, item) || !item.Star && sameSyntax(was.Expr, item.Expr)
		}
		if !slices.ContainsFunc(old.Items, shows) {
			return false
		}
	}
	return old.Where == nil || next.Where != nil && implies(withoutLists(next.Where), withoutLists(old.Where))
}

func isComputed(item sqlparse.SelectItem) bool {
	_, isColumn := item.Expr.(*sqlparse.Column)
	return !isColumn && !item.Star
}

// sameSyntax compares two syntax trees without their positions.
func sameSyntax(a, b any) bool { return sameValue(reflect.ValueOf(a), reflect.ValueOf(b)) }

func sameValue(a, b reflect.Value) bool {
	if !a.IsValid() || !b.IsValid() || a.Type() != b.Type() {
		return !a.IsValid() && !b.IsValid()
	}
	all := func(n int, part func(reflect.Value, int) reflect.Value) bool {
		for i := range n {
			if !sameValue(part(a, i), part(b, i)) {
				return false
			}
		}
		return true
	}

	switch a.Kind() {
	case reflect.Pointer, reflect.Interface:
		return sameValue(a.Elem(), b.Elem())
	case reflect.Slice:
		return a.Len() == b.Len() && all(a.Len(), reflect.Value.Index)
	case reflect.Struct:
		return a.Type() == reflect.TypeFor[sqlparse.Pos]() || all(a.NumField(), reflect.Value.Field)
	}
	return a.Comparable() && a.Equal(b)
}
