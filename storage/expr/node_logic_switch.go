package expr

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
)

// switchedLogicNode filters by an OR whose operands suit a rowSwitch, or by the AND that negates such an OR, as
// (a, b) IN (...) and (a, b) NOT IN (...) are.
type switchedLogicNode struct {
	*logicNode
	keys   *rowSwitch
	passed [][]int32 // by operand of an OR
}

// withSwitch returns a switchedLogicNode for n, which evaluates l, or n.
func withSwitch(l *Logic, n *logicNode, env *Env) (node, error) {
	terms := l.Operands
	if len(terms) < minSwitchTests || len(terms) != len(n.args) {
		return n, nil
	}
	if l.Op == And {
		if terms = mapped(terms, Negated); slices.Contains(terms, nil) {
			return n, nil
		}
	}

	keys, err := newRowSwitch(terms, env)
	if keys == nil || len(keys.armOf) < len(terms) {
		return n, err
	}
	return &switchedLogicNode{logicNode: n, keys: keys, passed: make([][]int32, len(terms))}, err
}

func (n *switchedLogicNode) filter(b *batch.Batch, rows, dst []int32) ([]int32, error) {
	lists, err := n.passingRows(b, rows)
	if err != nil { // too much text, or the query has been stopped
		return n.logicNode.filter(b, rows, dst)
	}
	return n.keys.union(dst, lists, b.Len), nil
}

func (n *switchedLogicNode) passingRows(b *batch.Batch, rows []int32) (lists [][]int32, err error) {
	if err := n.keys.route(b, rows); err != nil {
		return nil, err
	}
	lists = n.keys.rows
	for i, arg := range n.args {
		candidates := &lists[n.keys.armOf[i]]
		if n.passed[i] = n.passed[i][:0]; len(*candidates) == 0 {
			continue
		}
		if n.passed[i], err = filterNode(arg, b, selection(*candidates, b), n.passed[i]); err != nil {
			return nil, err
		}
		if n.op == And {
			*candidates, n.passed[i] = n.passed[i], *candidates
		}
	}
	if n.op == Or {
		return n.passed, nil
	}

	if unknown := &lists[len(lists)-1]; len(*unknown) > 0 { // their other columns may still differ from every item
		*unknown, err = n.logicNode.filter(b, selection(*unknown, b), nil)
	}
	return lists, err
}
