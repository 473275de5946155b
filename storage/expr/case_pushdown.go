package expr

import (
	"slices"

	"github.com/assaydb/assay/storage/schema"
)

// maxPushedBranches bounds how often intoBranches repeats an operation and its constants.
const maxPushedBranches = 8

// intoBranches moves a function of a text CASE and constants into the branches:
//
//	CASE WHEN a > 1 THEN note ELSE 'none' END < 'k'  becomes  CASE WHEN a > 1 THEN note < 'k' ELSE 'none' < 'k' END
//
// A branch mostly reads one column, so it is evaluated once per dictionary entry, and no text is copied. Each row meets
// the same operations as before.
func intoBranches(e Expr) Expr {
	args := e.Args()
	at := slices.IndexFunc(args, isComputed)
	if at < 0 || slices.ContainsFunc(args[at+1:], isComputed) {
		return e
	}
	choice, ok := args[at].(*Case)
	if !ok || choice.Typ.Kind != schema.Varchar || len(choice.Thens) >= maxPushedBranches {
		return e
	}

	var apply func(branch Expr) Expr
	switch x := e.(type) {
	case *In:
		apply = func(branch Expr) Expr {
			return &In{Operand: branch, List: x.List, HasNull: x.HasNull, Negate: x.Negate}
		}
	case *Call:
		if x.Name == "try" { // it also covers the conditions
			return e
		}
		apply = func(branch Expr) Expr {
			return &Call{Name: x.Name, Operands: slices.Replace(slices.Clone(args), at, at+1, branch), Typ: x.Typ}
		}
	default:
		return e
	}

	whole := *choice
	if whole.Else == nil {
		whole.Else = &Literal{schema.NullValue(whole.Typ)}
	}
	branches := append(slices.Clone(whole.Thens), whole.Else)
	if !slices.ContainsFunc(branches, isComputed) || // constants make a dictionary anyway
		slices.ContainsFunc(branches, func(b Expr) bool { return b.Type() != whole.Typ }) {
		return e
	}
	wayIntoBranches.Hit()
	return withBranches(&whole, whole.Whens, e.Type(), apply)
}

func isComputed(e Expr) bool {
	_, constant := e.(*Literal)
	return !constant
}
