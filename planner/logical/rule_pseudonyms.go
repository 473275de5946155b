package logical

import (
	"cmp"
	"maps"
	"slices"

	"github.com/assaydb/assay/planner/tablefunc"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// rulePseudonyms joins, groups, partitions and counts by the texts behind pseudonyms, which are equal just if their
// pseudonyms are. A pseudonym is then computed where something needs its value, or never.
func rulePseudonyms(n Node, _ *expr.Env) Node { return hashLate(n, false).hashed() }

// unhashed is a plan of which some columns hold the text behind a pseudonym.
type unhashed struct {
	Node
	secrets map[int]expr.Expr // of those columns
}

// hashLate takes whether the order of n's rows is lost above it. Groups, partitions and matches can come in the order
// of their keys, which would rank the patients by their numbers.
func hashLate(n Node, reordered bool) unhashed {
	switch n := n.(type) {
	case *Project:
		in := hashLate(n.Input, reordered)
		out := &Project{in.Node, in.restoreAll(n.Exprs), n.Names}
		return unhashed{out, deferHashes(out.Exprs, reordered)}
	case *Filter:
		in := hashLate(n.Input, reordered)
		return unhashed{&Filter{in.Node, in.restore(n.Cond)}, in.secrets}
	case *Barrier:
		if n.View == "" { // EXPLAIN must not show what a view computes
			in := hashLate(n.Input, reordered)
			return unhashed{&Barrier{Input: in.Node}, in.secrets}
		}
	case *Aggregate:
		return hashAboveGroups(n, reordered)
	case *Window:
		return hashAboveWindow(n, reordered)
	case *Join:
		return hashAboveJoin(n, reordered)
	case *Union:
		return hashAboveUnion(n, reordered)
	case *Generate:
		return hashAboveGenerate(n, reordered)
	case *Sort:
		in := hashLate(n.Input, reordered || n.Ties == 0).hash(func(column int) bool { return sortsBy(n.Keys, column) })
		out := unhashed{&Sort{in.Node, n.Keys, n.Count, n.Offset, n.Ties}, in.secrets}
		return out.hash(func(int) bool { return !reordered })
	}
	return unhashed{Node: MapInputs(n, func(in Node) Node { return hashLate(in, reordered).hashed() })}
}

// deferHashes replaces the pseudonyms in a list by their texts if that is allowed, and returns their secrets.
func deferHashes(list []expr.Expr, allowed bool) map[int]expr.Expr {
	secrets := map[int]expr.Expr{}
	for i, e := range list {
		if allowed && isPseudonym(e) {
			list[i], secrets[i] = e.Args()[0], e.Args()[1]
		}
	}
	return secrets
}

func isPseudonym(e expr.Expr) bool {
	call, ok := e.(*expr.Call)
	if !ok || call.Name != expr.KeyedHash || call.Operands[0].Type() != call.Typ {
		return false
	}
	secret, constant := call.Operands[1].(*expr.Literal)
	return constant && !secret.Value.Null
}

func hasPseudonym(e expr.Expr) bool {
	return isPseudonym(e) || slices.ContainsFunc(e.Args(), hasPseudonym)
}

// restore returns what an expression over the original columns is over those of u.
func (u unhashed) restore(e expr.Expr) expr.Expr {
	if e == nil || len(u.secrets) == 0 && !hasPseudonym(e) {
		return e
	}
	return expr.Rewrite(e, func(x expr.Expr) expr.Expr {
		if c, ok := x.(*expr.Column); ok && u.secrets[c.Index] != nil {
			return &expr.Call{Name: expr.KeyedHash, Operands: []expr.Expr{c, u.secrets[c.Index]}, Typ: c.Typ}
		}
		return hashOutside(withoutHashes(x))
	})
}

// restoreAll returns a list that deferHashes may change. That is list itself if neither has anything to do.
func (u unhashed) restoreAll(list []expr.Expr) []expr.Expr {
	if len(u.secrets) == 0 && !slices.ContainsFunc(list, hasPseudonym) {
		return slices.Clip(list)
	}
	out := make([]expr.Expr, len(list))
	for i, e := range list {
		out[i] = u.restore(e)
	}
	return out
}

// withoutHashes tests texts in place of their pseudonyms, where the outcome is the same.
func withoutHashes(e expr.Expr) expr.Expr {
	call, ok := e.(*expr.Call)
	if !ok || !slices.Contains([]string{"=", "<>", "<=>", "is null", "is not null"}, call.Name) {
		return e
	}
	out := &expr.Call{Name: call.Name, Typ: call.Typ}
	for _, operand := range call.Operands {
		if !isPseudonym(operand) || !expr.Equal(operand.Args()[1], call.Operands[0].Args()[1]) {
			return e
		}
		out.Operands = append(out.Operands, operand.Args()[0])
	}
	return out
}

// hashOutside turns a choice among pseudonyms into the pseudonym of a choice. Such are the patients of a conditional
// count, and those of a full join.
func hashOutside(e expr.Expr) expr.Expr {
	choice, ok := e.(*expr.Case)
	if !ok || choice.Typ != schema.TypeVarchar {
		return e
	}
	otherwise := cmp.Or[expr.Expr](choice.Else, &expr.Literal{Value: schema.NullValue(choice.Typ)})
	branches, last := append(slices.Clone(choice.Thens), otherwise), len(choice.Thens)

	var secret expr.Expr
	for i, branch := range branches {
		switch constant, _ := branch.(*expr.Literal); {
		case constant != nil && constant.Value.Null:
		case isPseudonym(branch) && (secret == nil || expr.Equal(secret, branch.Args()[1])):
			branches[i], secret = branch.Args()[0], branch.Args()[1]
		default:
			return e
		}
	}
	if secret == nil {
		return e
	}
	text := &expr.Case{Whens: choice.Whens, Thens: branches[:last], Else: branches[last], Typ: choice.Typ}
	return &expr.Call{Name: expr.KeyedHash, Operands: []expr.Expr{text, secret}, Typ: e.Type()}
}

// hash computes the pseudonyms of some columns.
func (u unhashed) hash(needed func(column int) bool) unhashed {
	now, later := map[int]expr.Expr{}, map[int]expr.Expr{}
	for column, secret := range u.secrets {
		if needed(column) {
			now[column] = secret
		} else {
			later[column] = secret
		}
	}
	if len(now) == 0 {
		return u
	}

	p := Identity(u.Node)
	p.Exprs = unhashed{secrets: now}.restoreAll(p.Exprs)
	if below, ok := u.Node.(*Project); ok {
		p.Input, p.Exprs = below.Input, substituteAll(p.Exprs, below.Exprs)
	}
	return unhashed{p, later}
}

func (u unhashed) hashed() Node { return u.hash(func(int) bool { return true }).Node }

// hashAboveUnion leaves the texts in a column for which all branches have the same secret.
func hashAboveUnion(n *Union, reordered bool) unhashed {
	branches := make([]unhashed, len(n.Branches))
	for i, branch := range n.Branches {
		branches[i] = hashLate(branch, reordered)
	}
	common := maps.Clone(branches[0].secrets)
	maps.DeleteFunc(common, func(column int, secret expr.Expr) bool {
		return slices.ContainsFunc(branches, func(b unhashed) bool {
			return b.secrets[column] == nil || !expr.Equal(b.secrets[column], secret)
		})
	})

	out := &Union{}
	for _, b := range branches {
		out.Branches = append(out.Branches, b.hash(func(column int) bool { return common[column] == nil }).Node)
	}
	return unhashed{out, common}
}

func hashAboveGenerate(n *Generate, reordered bool) unhashed {
	in := hashLate(n.Input, reordered).hash(func(column int) bool { return column < tablefunc.Arity(n.Calls) })
	out := unhashed{n.WithInput(in.Node), map[int]expr.Expr{}}
	for column, secret := range in.secrets {
		out.secrets[column+n.Shift()] = secret
	}
	return out
}

func hashAboveGroups(n *Aggregate, reordered bool) unhashed {
	in := hashLate(n.Input, reordered || len(n.Keys) == 0)
	out := &Aggregate{in.Node, in.restoreAll(n.Keys), n.Names, slices.Clone(n.Calls), n.Sets}
	for i, c := range out.Calls {
		out.Calls[i].Args = in.restoreAll(c.Args)
		deferHashes(out.Calls[i].Args, c.Spec.Name == "count")
	}
	return unhashed{out, deferHashes(out.Keys, reordered)}
}

func hashAboveWindow(n *Window, reordered bool) unhashed {
	below := hashLate(n.Input, reordered)
	in := below.hash(func(column int) bool {
		isArgument := slices.ContainsFunc(n.Calls, func(c WindowCall) bool { return slices.Contains(c.Args, column) })
		return isArgument || sortsBy(n.SortKeys(), column) && !slices.Contains(n.Partition, column)
	})
	if len(in.secrets) < len(below.secrets) && IsJoinTree(n.Input) {
		return unhashed{Node: n} // a hash in between would hide that only the nearest matches are needed
	}
	return unhashed{n.WithInput(in.Node), in.secrets}
}

func sortsBy(keys []SortKey, column int) bool {
	return slices.ContainsFunc(keys, func(k SortKey) bool { return k.Column == column })
}

// hashAboveJoin hashes below the join what its condition would have to hash for each pair, and what chooses among the
// nearest rows.
func hashAboveJoin(n *Join, reordered bool) unhashed {
	left, right, width := hashLate(n.Left, reordered), hashLate(n.Right, reordered), Width(n.Left)
	right = right.hash(func(column int) bool { return sortsBy(n.Nearest, column) && !equatesColumn(n, width+column) })
	for {
		both := unhashed{secrets: map[int]expr.Expr{}}
		maps.Copy(both.secrets, left.secrets)
		for column, secret := range right.secrets {
			both.secrets[width+column] = secret
		}
		on := both.restore(n.On)
		if needed := both.hashedIn(on); len(needed) > 0 {
			left = left.hash(func(column int) bool { return slices.Contains(needed, column) })
			right = right.hash(func(column int) bool { return slices.Contains(needed, width+column) })
			continue
		}

		if both.Node = n.With(left.Node, right.Node, on); !n.Kind.OutputsRight() {
			both.secrets = left.secrets
		}
		return both
	}
}

// hashedIn lists the columns of u whose pseudonyms a restored expression computes.
func (u unhashed) hashedIn(e expr.Expr) (columns []int) {
	if e == nil || len(u.secrets) == 0 {
		return nil
	}
	for _, operand := range e.Args() {
		if c, ok := operand.(*expr.Column); ok && u.secrets[c.Index] != nil && isPseudonym(e) {
			columns = append(columns, c.Index)
		}
		columns = append(columns, u.hashedIn(operand)...)
	}
	return columns
}

// equatesColumn reports whether all matches of a left row agree in a column of the right side.
func equatesColumn(n *Join, column int) bool {
	return n.On != nil && slices.ContainsFunc(expr.Conjuncts(n.On), func(term expr.Expr) bool {
		call, ok := term.(*expr.Call)
		for i := 0; ok && call.Name == "=" && i < 2; i++ {
			if c, ok := call.Operands[i].(*expr.Column); ok && c.Index == column {
				return Sides(call.Operands[1-i], Width(n.Left))&RightSide == 0
			}
		}
		return false
	})
}
