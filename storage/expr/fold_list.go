package expr

import (
	"slices"

	"github.com/assaydb/assay/storage/schema"
)

const (
	minListItems = 4 // fewer comparisons are as fast as a lookup
	maxListKeys  = 8 // bounds the search
)

// testsAsLists turns a = 1 OR a = 2 OR ... into a IN (1, 2, ...), and a <> 1 AND a <> 2 AND ... into NOT IN. It returns
// nil if e has no such operands.
func testsAsLists(e Expr) Expr {
	l, ok := e.(*Logic)
	if !ok || len(l.Operands) < minListItems {
		return nil
	}

	var keys []Expr
	var lists [][]schema.Value
	keyOf, tests := make([]int, len(l.Operands)), [maxListKeys]int{}
	for i, operand := range l.Operands {
		if l.Op == And {
			operand = Negated(operand)
		}
		key, values := equalityTest(operand)
		k := slices.IndexFunc(keys, func(known Expr) bool { return Equal(known, key) })
		if k < 0 && key != nil && len(keys) < maxListKeys {
			k, keys, lists = len(keys), append(keys, key), append(lists, nil)
		}
		if keyOf[i] = k; k >= 0 {
			lists[k] = append(lists[k], values...)
			tests[k]++
		}
	}

	out := &Logic{Op: l.Op}
	for i, k := range keyOf {
		switch {
		case k < 0 || tests[k] < minListItems:
			out.Operands = append(out.Operands, l.Operands[i])
		case lists[k] != nil:
			out.Operands, lists[k] = append(out.Operands, sortedIn(keys[k], lists[k], l.Op == And)), nil
		}
	}
	if len(out.Operands) == len(l.Operands) {
		return nil
	}
	if len(out.Operands) == 1 {
		return out.Operands[0]
	}
	return out
}
