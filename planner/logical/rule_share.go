package logical

import (
	"slices"

	"github.com/assaydb/assay/storage/expr"
)

// ruleShare marks equal parts of the plan, like the two readings of a common table expression, so that they can be computed once. Parts that only
// scan are left: to read them again takes no longer than to read rows that were kept.
func ruleShare(n Node, _ *expr.Env) Node {
	s := &sharing{alike: map[likeness][]int{}, of: map[Node]int{}}
	root := s.number(n)
	s.count(root)
	if !slices.ContainsFunc(s.classes, func(c *class) bool { return c.shared }) {
		return n
	}
	return s.mark(n)
}

// sharing numbers the parts of a plan so that equal ones have one number, and inputs smaller ones than what reads them.
type sharing struct {
	classes []*class
	alike   map[likeness][]int // classes that may be equal
	of      map[Node]int
}

// class is all parts that are equal to a node.
type class struct {
	node   Node
	inputs []int
	works  bool // it joins, groups, sorts or numbers rows
	times  int  // how often it would be computed
	order  bool // somebody above takes its rows in their order
	shared bool
	out    *Shared
}

// likeness is what equal nodes have in common and few others.
type likeness struct{ kind, size, first, second int }

func (s *sharing) number(n Node) int {
	c := &class{node: n}
	for _, in := range n.Inputs() {
		k := s.number(in)
		c.inputs = append(c.inputs, k)
		c.works = c.works || s.classes[k].works
	}
	like := likenessOf(n)
	c.works = c.works || like.kind >= firstWork
	if len(c.inputs) > 0 {
		like.first, like.second = c.inputs[0], c.inputs[len(c.inputs)-1]
	}
	for _, k := range s.alike[like] {
		if o := s.classes[k]; slices.Equal(o.inputs, c.inputs) && sameStep(o.node, n) {
			s.of[n] = k
			return k
		}
	}
	k := len(s.classes)
	s.classes, s.alike[like], s.of[n] = append(s.classes, c), append(s.alike[like], k), k
	return k
}

// firstWork is the first kind of node that does more than pass rows on.
const firstWork = 10

func likenessOf(n Node) likeness {
	switch n := n.(type) {
	case *Scan:
		return likeness{kind: 1, size: int(n.Table.ID)}
	case *Values:
		return likeness{kind: 2, size: len(n.Rows)}
	case *Filter:
		return likeness{kind: 3, size: len(expr.Conjuncts(n.Cond))}
	case *Project:
		return likeness{kind: 4, size: len(n.Exprs)}
	case *Limit:
		return likeness{kind: 5}
	case *Union:
		return likeness{kind: 6, size: len(n.Branches)}
	case *Aggregate:
		return likeness{kind: firstWork, size: len(n.Keys)<<16 + len(n.Calls)}
	case *Join:
		return likeness{kind: firstWork + 1, size: int(n.Kind)}
	case *Sort:
		return likeness{kind: firstWork + 2, size: len(n.Keys)}
	case *Window:
		return likeness{kind: firstWork + 3, size: len(n.Calls)}
	}
	return likeness{kind: firstWork + 4}
}

// count says from the top down how often each part would be computed, and marks those that are worth keeping where that is more than once.
func (s *sharing) count(root int) {
	s.classes[root].times, s.classes[root].order = 1, true
	for i := root; i >= 0; i-- {
		c := s.classes[i]
		if c.times > 1 && c.works && !(c.order && s.ordered(i)) {
			c.shared, c.times = true, 1
		}
		for _, in := range c.inputs {
			s.classes[in].times += c.times
			s.classes[in].order = s.classes[in].order || passesOrder(c)
		}
	}
}

// passesOrder reports whether the order of a part's input can be seen above it.
func passesOrder(c *class) bool {
	switch c.node.(type) {
	case *Limit:
		return true
	case *Filter, *Project:
		return c.order
	}
	return false
}

// ordered reports whether a part gives its rows in an order that was asked for: rows that are kept have none.
func (s *sharing) ordered(i int) bool {
	c := s.classes[i]
	switch c.node.(type) {
	case *Sort, *Limit:
		return true
	case *Filter, *Project:
		return s.ordered(c.inputs[0])
	}
	return false
}

func (s *sharing) mark(n Node) Node {
	group := s.of[n]
	c := s.classes[group]
	if !c.shared {
		return Rebuild(n, s.mark)
	}
	if c.out == nil {
		c.out = &Shared{Input: Rebuild(c.node, s.mark), Group: group}
	}
	return c.out
}

// sameStep reports whether two nodes do the same with equal inputs. Names do not matter: who reads the rows has names of his own.
func sameStep(a, b Node) bool {
	switch a := a.(type) {
	case *Scan:
		b, ok := b.(*Scan)
		return ok && sameScan(a, b)
	case *Values:
		b, ok := b.(*Values)
		return ok && sameValues(a, b)
	case *Filter:
		b, ok := b.(*Filter)
		return ok && expr.Equal(a.Cond, b.Cond)
	case *Project:
		b, ok := b.(*Project)
		return ok && slices.EqualFunc(a.Exprs, b.Exprs, expr.Equal)
	case *Aggregate:
		b, ok := b.(*Aggregate)
		return ok && slices.EqualFunc(a.Keys, b.Keys, expr.Equal) && slices.EqualFunc(a.Calls, b.Calls, SameCall) && sameSets(a.Sets, b.Sets)
	case *Sort:
		b, ok := b.(*Sort)
		return ok && slices.Equal(a.Keys, b.Keys) && a.Count == b.Count && a.Offset == b.Offset && a.Ties == b.Ties
	case *Limit:
		b, ok := b.(*Limit)
		return ok && a.Count == b.Count && a.Offset == b.Offset
	case *Join:
		b, ok := b.(*Join)
		return ok && a.Kind == b.Kind && expr.Equal(a.On, b.On)
	case *Union:
		_, ok := b.(*Union)
		return ok
	case *Window:
		b, ok := b.(*Window)
		return ok && sameWindow(a, b)
	}
	return false
}

// sameScan compares what is read and what a policy makes of it.
func sameScan(a, b *Scan) bool {
	return a.Table.ID == b.Table.ID && a.Version == b.Version && slices.Equal(a.Columns, b.Columns) && a.Output == b.Output &&
		a.MaxBytes == b.MaxBytes && expr.Equal(a.RowFilter, b.RowFilter) && expr.Equal(a.Filter, b.Filter)
}

// fewRows is up to how many constant rows are compared.
const fewRows = 1024

func sameValues(a, b *Values) bool {
	if a == b { // as those of a recursive expression are, however many rows it has
		return true
	}
	if a.Source != b.Source || !expr.Equal(a.Hint, b.Hint) || a.Feed != nil || b.Feed != nil || len(a.Columns) != len(b.Columns) || len(a.Rows) > fewRows {
		return false
	}
	for i, c := range a.Columns {
		if c.Type != b.Columns[i].Type {
			return false
		}
	}
	for i, row := range a.Rows {
		if !slices.Equal(row, b.Rows[i]) {
			return false
		}
	}
	return true
}

func sameSets(a, b [][]int) bool {
	return (a == nil) == (b == nil) && slices.EqualFunc(a, b, slices.Equal[[]int])
}

func sameWindow(a, b *Window) bool {
	return slices.Equal(a.Partition, b.Partition) && slices.Equal(a.Order, b.Order) && slices.Equal(a.Ties, b.Ties) && slices.Equal(a.Others, b.Others) &&
		a.First == b.First && slices.EqualFunc(a.Calls, b.Calls, SameWindowCall)
}
