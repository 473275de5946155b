package expr

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// minSwitchTests is the number of conditions from which one lookup beats testing them in turn.
const minSwitchTests = 6

// rowSwitch sorts rows by the value of a key, so that each of many conditions meets only the rows that may satisfy it.
// It serves the long lists by test code that reports have:
//
//	CASE code WHEN '2345-7' THEN value / 18 WHEN '2160-0' THEN value * 88.4 ... END
//	code = '2345-7' AND value > 400 OR code = '2160-0' AND value > 5 OR ...
type rowSwitch struct {
	switchPlan
	arm   node      // the number of each row's arm
	rows  [][]int32 // by arm; then those of no arm, and those whose key is NULL
	x     []int64
	marks []byte
}

// switchPlan describes conditions that each require the key to have one of the values of an arm.
type switchPlan struct {
	key       Expr
	arms      [][]schema.Value // disjoint
	armOf     []int            // by condition
	residuals []Expr           // by condition: what else it requires, or nil
}

// newRowSwitch returns a switch for as many leading conditions as possible, or nil if those are few.
func newRowSwitch(conditions []Expr, env *Env) (*rowSwitch, error) {
	if len(conditions) < minSwitchTests || env.NoKernels {
		return nil, nil
	}
	var best switchPlan
	candidates := Conjuncts(conditions[0])
	for _, test := range candidates[:min(len(candidates), maxListKeys)] {
		if key, _ := equalityTest(test); key != nil {
			if p := planSwitch(key, conditions); len(p.armOf)+len(p.arms) > len(best.armOf)+len(best.arms) {
				best = p
			}
		}
	}
	if len(best.armOf) < minSwitchTests {
		return nil, nil
	}

	arm, err := newArmNode(best, env)
	return &rowSwitch{switchPlan: best, arm: arm, rows: make([][]int32, len(best.arms)+2)}, err
}

func planSwitch(key Expr, conditions []Expr) switchPlan {
	p, armOf := switchPlan{key: key}, map[string]int{}
	for _, condition := range conditions {
		tests := Conjuncts(condition)
		at := slices.IndexFunc(tests, func(e Expr) bool { operand, _ := equalityTest(e); return Equal(operand, key) })
		if at < 0 || !Infallible(condition) {
			break
		}

		_, values := equalityTest(tests[at])
		arm := slices.IndexFunc(values, func(v schema.Value) bool { _, known := armOf[v.String()]; return known })
		if arm < 0 {
			arm, p.arms = len(p.arms), append(p.arms, values)
			for _, v := range values {
				armOf[v.String()] = arm
			}
		} else {
			arm = armOf[values[arm].String()]
		}
		if slices.CompareFunc(p.arms[arm], values, schema.Value.Compare) != 0 { // they only overlap
			break
		}

		var residual Expr
		if rest := slices.Delete(slices.Clone(tests), at, at+1); len(rest) > 0 {
			residual, _ = NewLogic(And, rest...) // they are conditions already
		}
		p.armOf, p.residuals = append(p.armOf, arm), append(p.residuals, residual)
	}
	return p
}

// equalityTest takes apart operand = constant or operand IN (constants), for a text or a signed integer that cannot
// fail. The operand is nil for anything else.
func equalityTest(e Expr) (operand Expr, values []schema.Value) {
	if l, ok := e.(*Logic); ok && l.Op == Not {
		e = Negated(l.Operands[0])
	}
	operand, values = testedAgainst(e)
	in, isIn := e.(*In)
	if operand == nil || len(values) == 0 || isIn && in.Negate || !isIn && e.(*Call).Name != "=" {
		return nil, nil
	}

	t := operand.Type()
	unlike := func(v schema.Value) bool { return v.Null || v.Type != t }
	if t.Kind != schema.Varchar && t.Class() != schema.ClassInt64 || t.Kind == schema.Uint64 ||
		!Infallible(operand) || slices.ContainsFunc(values, unlike) {
		return nil, nil
	}
	return operand, values
}

// route fills s.rows. Their owner may shorten the lists.
func (s *rowSwitch) route(b *batch.Batch, rows []int32) error {
	waySwitch.Hit()
	v, err := s.arm.eval(b, rows)
	if err != nil {
		return err
	}
	if rows == nil {
		rows = kernel.FirstRows(b.Len)
	}

	lists, arms := s.rows, flatInts(v, &s.x)
	for k := range lists {
		lists[k] = lists[k][:0]
	}
	for _, r := range rows {
		lists[arms[r]] = append(lists[arms[r]], r)
	}
	return nil
}

// union appends the rows of all lists, in ascending order.
func (s *rowSwitch) union(dst []int32, lists [][]int32, length int) []int32 {
	s.marks = resize(s.marks, length)
	clear(s.marks)
	for _, rows := range lists {
		scatter(s.marks, []byte{1}, cell{fixed: true}, rows)
	}
	return kernel.SelectValid(dst, s.marks, nil, length)
}

// armNode looks up the arm of each row.
type armNode struct {
	in   *inNode
	arms []int64 // by position in its list
	none int64
	buf  buffer
}

func newArmNode(p switchPlan, env *Env) (node, error) {
	arg, err := compile(p.key, env)
	in := sortedIn(p.key, slices.Concat(p.arms...), false).(*In)
	n := &armNode{in: newInNode(in, arg), arms: make([]int64, len(in.List)), none: int64(len(p.arms))}
	for arm, values := range p.arms {
		for _, v := range values {
			at, _ := slices.BinarySearchFunc(in.List, v, schema.Value.Compare)
			n.arms[at] = int64(arm)
		}
	}

	if cols := Columns(p.key); len(cols) == 1 && !env.NoDictionary {
		return &dictNode{inner: n, typ: schema.TypeInt64, col: cols[0], speculation: env.speculation}, err
	}
	return n, err
}

func (n *armNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	v, err := n.in.arg[0].eval(b, rows)
	if err != nil {
		return nil, err
	}
	out := n.buf.reset(schema.TypeInt64, b.Len)
	if kernel.Fill(out.I, n.none+int64(boolInt(v.AllNull()))); v.AllNull() {
		return out, nil
	}

	if v.Enc != batch.Dict {
		v = v.Flatten()
	}
	for i, ok := range rowValid(v) {
		out.I[i] += int64(ok ^ 1)
	}
	for _, r := range n.in.members(v, rows) {
		out.I[r] = n.arms[n.in.position(v, int(r))]
	}
	return out, nil
}
