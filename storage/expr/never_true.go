package expr

import "slices"

// NeverTrue reports whether its constants make a folded condition false or NULL in every row, as they do in
// a > NULL OR NULL. False means unknown.
func NeverTrue(cond Expr) bool { return !mayBe(cond, true) }

// mayBe reports false if a condition cannot have the wanted value.
func mayBe(cond Expr, want bool) bool {
	switch e := cond.(type) {
	case *Literal:
		return !e.Value.Null && (e.Value.I != 0) == want
	case *Logic:
		if e.Op == Not {
			return mayBe(e.Operands[0], !want)
		}
		if (e.Op == Or) == want { // one operand decides
			return slices.ContainsFunc(e.Operands, func(o Expr) bool { return mayBe(o, want) })
		}
		return !slices.ContainsFunc(e.Operands, func(o Expr) bool { return !mayBe(o, want) })
	}
	return !alwaysNull(cond)
}

// alwaysNull follows a NULL constant through the operators, which pass it on whatever their other operands are.
func alwaysNull(e Expr) bool {
	switch x := e.(type) {
	case *Literal:
		return x.Value.Null
	case *Cast:
		return alwaysNull(x.Operand)
	case *Call:
		_, compares := comparison(x.Name)
		passesOn := compares || fractionOp(x) != "" || slices.Contains([]string{"+", "-", "*", "/", "%", "abs"}, x.Name)
		return passesOn && slices.ContainsFunc(x.Operands, alwaysNull)
	}
	return false
}
