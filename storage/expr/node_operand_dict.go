package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// operandDictNode is dictNode and pairNode for a row function, LIKE or IN whose operands are computed. If they come as
// codes, as HOUR(t) does in LPAD(HOUR(t), 2, '0'), it evaluates each entry once. So may the function that takes its
// result.
type operandDictNode struct {
	operands []node // those that are not literals
	used     []usedEntries
	inner    node // over a batch of the operands
	input    batch.Batch
}

// newOperandDictNode takes over the operands of n, which evaluates e, or returns n.
func newOperandDictNode(e Expr, n node, args []node, env *Env) node {
	var varying []int
	computed := false
	for i, arg := range args {
		if _, constant := arg.(*literalNode); !constant {
			_, plain := arg.(columnNode)
			varying, computed = append(varying, i), computed || !plain
		}
	}
	if !computed || len(varying) > 2 {
		return n
	}

	out := &operandDictNode{used: make([]usedEntries, len(varying))}
	out.input.Cols = make([]*batch.Vector, len(varying))
	for k, i := range varying {
		out.operands, args[i] = append(out.operands, args[i]), columnNode(k)
	}
	if len(varying) == 1 {
		out.inner = &dictNode{inner: n, typ: e.Type(), speculation: env.speculation}
		if e.Type().Kind == schema.Varchar {
			out.operands[0] = &fewNumbersNode{arg: out.operands[0]}
		}
	} else {
		out.inner = newPairNode(e, n, []int{0, 1}, env)
	}
	return out
}

func (n *operandDictNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	if err := n.evalOperands(b, rows); err != nil {
		return nil, err
	}
	return n.inner.eval(&n.input, rows)
}

func (n *operandDictNode) filter(b *batch.Batch, rows, dst []int32) ([]int32, error) {
	if err := n.evalOperands(b, rows); err != nil {
		return nil, err
	}
	return filterNode(n.inner, &n.input, rows, dst)
}

func (n *operandDictNode) evalOperands(b *batch.Batch, rows []int32) error {
	coded := true
	for k, operand := range n.operands {
		v, err := operand.eval(b, rows)
		if err != nil {
			return err
		}
		n.input.Cols[k], coded = v, coded && v.Enc == batch.Dict
	}
	if coded {
		wayOperandCodes.Hit()
		for k, v := range n.input.Cols {
			n.input.Cols[k] = n.used[k].narrow(v, rows)
		}
	}
	n.input.Len = b.Len
	return nil
}

// usedEntries narrows a dictionary to the entries of one batch. A computed dictionary is replaced whenever it grows,
// which for sorted input is in every batch, and results cached for all its entries would be lost each time.
type usedEntries struct {
	dict  *batch.Dictionary
	spent int     // entries of dict that batches have used; once they add up to all, caching is as cheap
	place []int32 // by code: the new code plus one; zero between calls
	list  []int32
	rows  []int32
	out   batch.Vector
}

func (u *usedEntries) narrow(v *batch.Vector, rows []int32) *batch.Vector {
	if u.dict != v.Dict {
		u.dict, u.spent = v.Dict, 0
	}
	entries := v.Dict.Values
	if u.spent >= entries.Len {
		return v
	}

	u.rows = kernel.SelectValid(u.rows[:0], v.Valid, rows, v.Len)
	codes := u.renumber(v)
	if u.spent += len(u.list); len(u.list) == 0 || len(u.list) == entries.Len || 2*len(u.list) > len(u.rows) {
		return v
	}

	values := batch.NewBuilder(entries.Type, len(u.list))
	values.Append(entries, u.list)
	u.out = batch.Vector{
		Type: v.Type, Enc: batch.Dict, Len: v.Len, Valid: v.Valid, Codes: codes,
		Dict: &batch.Dictionary{Values: values.Finish()},
	}
	return &u.out
}

// renumber lists the entries that u.rows use, and returns codes that index the list.
func (u *usedEntries) renumber(v *batch.Vector) []int32 {
	if missing := v.Dict.Values.Len - len(u.place); missing > 0 {
		u.place = append(u.place, make([]int32, missing)...)
	}
	u.out.Codes = resize(u.out.Codes, v.Len)
	codes, place, list := u.out.Codes, u.place, u.list[:0]
	clear(codes)
	for _, r := range u.rows {
		code := v.Codes[r]
		if place[code] == 0 {
			list = append(list, code)
			place[code] = int32(len(list))
		}
		codes[r] = place[code] - 1
	}

	for _, code := range list {
		place[code] = 0
	}
	u.list = list
	return codes
}
