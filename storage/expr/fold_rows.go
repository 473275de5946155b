package expr

import (
	"fmt"
	"slices"

	"github.com/assaydb/assay/storage/schema"
)

// minListRows leaves short conditions as they were written.
const minListRows = 16

// rowsAsLists shortens an OR whose operands differ in one constant, as those of (a, b) IN (...) do: a = 1 AND b = 7 OR
// a = 1 AND b = 8 becomes a = 1 AND b IN (7, 8). Each operand costs a step per page, and a cohort has thousands of
// patients in few hospitals. It also shortens the AND that negates such an OR, and returns nil if little is saved.
func rowsAsLists(e Expr) Expr {
	l, ok := e.(*Logic)
	if !ok || len(l.Operands) < minListRows {
		return nil
	}
	rows := constantRows(l)
	if rows == nil {
		return nil
	}

	var best [][]Expr
	for k := range rows[0] {
		if merged := mergeRows(rows, k); best == nil || len(merged) < len(best) {
			best = merged
		}
	}
	if len(best)*minListItems > len(rows) {
		return nil
	}

	operands := make([]Expr, len(best))
	for i, tests := range best {
		operands[i] = &Logic{Op: And, Operands: tests}
		if l.Op == And {
			operands[i] = &Logic{Op: Or, Operands: mapped(tests, Negated)}
		}
	}
	out, _ := NewLogic(l.Op, operands...) // they are conditions already
	return out
}

// constantRows returns the tests of each operand of an OR, or of the OR that l negates. It returns nil unless all
// operands compare the same keys with constants, in the same order.
func constantRows(l *Logic) (rows [][]Expr) {
	var keys []Expr
	for i, operand := range l.Operands {
		if l.Op == And {
			operand = Negated(operand)
		}
		tests := Conjuncts(operand)
		if len(tests) < 2 || len(tests) > maxListKeys {
			return nil
		}
		tested := mapped(tests, func(test Expr) Expr { key, _ := equalityTest(test); return key })
		if i == 0 {
			keys = tested
		}
		if slices.Contains(tested, nil) || !slices.EqualFunc(keys, tested, Equal) {
			return nil
		}
		rows = append(rows, tests)
	}
	return rows
}

// mergeRows makes one row of those that differ only in test k, which becomes a list.
func mergeRows(rows [][]Expr, k int) (merged [][]Expr) {
	var lists [][]schema.Value
	var rest []byte
	known := map[string]int{}
	for _, row := range rows {
		rest = rest[:0]
		for _, test := range slices.Concat(row[:k], row[k+1:]) {
			_, values := equalityTest(test)
			rest = fmt.Appendf(rest, "%q", values)
		}
		at, ok := known[string(rest)]
		if !ok {
			at, known[string(rest)] = len(merged), len(merged)
			merged, lists = append(merged, slices.Clone(row)), append(lists, nil)
		}
		_, values := equalityTest(row[k])
		lists[at] = append(lists[at], values...)
	}

	key, _ := equalityTest(rows[0][k])
	for i, row := range merged {
		row[k] = sortedIn(key, lists[i], false)
	}
	return merged
}
