package sqlparse

import (
	"slices"
	"strings"
)

// The operators ~ and ~* of Postgres.
const (
	MatchOperator       = "~ pattern"
	MatchIgnoreOperator = "~* pattern"
)

// The calls that stand for the list after ANY or ALL, until forEachListed replaces them.
const (
	anyOf = "any of"
	allOf = "all of"
)

// patternOperator converts the marker for ILIKE or for one of Postgres's operators, with "not " before it if negated.
func patternOperator(form string, args []Expr) Expr {
	form, not := strings.CutPrefix(form, "not ")
	return forEachListed(args, func(args []Expr) Expr {
		if form == "ilike" {
			return negate(ilike(args), not)
		}
		name := map[string]string{"like": "like", "match": MatchOperator, "imatch": MatchIgnoreOperator}[form]
		return negate(&Call{Pos: spanOf(args), Name: name, Args: args, Operator: true}, not)
	})
}

// forEachListed returns the comparison of args. If the second is ANY (a, b) or ALL (a, b), it returns the OR or AND of
// one comparison for each element.
func forEachListed(args []Expr, compare func([]Expr) Expr) Expr {
	list, ok := args[1].(*Call)
	if !ok || !list.Operator || list.Name != anyOf && list.Name != allOf {
		return compare(args)
	}

	items := list.Args
	if elements, ok := ListElements(items[0]); ok && len(items) == 1 {
		items = elements
	}
	out := &Logic{Pos: spanOf(args), Or: list.Name == anyOf}
	for _, item := range items {
		out.Operands = append(out.Operands, compare(slices.Replace(slices.Clone(args), 1, 2, item)))
	}
	return out
}

// ListElements returns the elements of (a, b), [a, b], ARRAY[a, b] or JSON_ARRAY(a, b).
func ListElements(e Expr) ([]Expr, bool) {
	switch e := e.(type) {
	case *Tuple:
		return e.Items, true
	case *Call:
		return e.Args, e.Name == "json_array" && len(e.Args) > 0
	}
	return nil, false
}
