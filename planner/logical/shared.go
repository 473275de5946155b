package logical

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
)

// Shared stands wherever one of several equal parts of the plan is read. Those of one Group may be computed once; a part within another has the
// smaller number.
type Shared struct {
	Input Node
	Group int

	taken need // columns that this reader takes, while others are dropped
}

// Inputs returns the input.
func (n *Shared) Inputs() []Node { return []Node{n.Input} }

// Fields returns the input's columns.
func (n *Shared) Fields() []batch.Field { return n.Input.Fields() }

// Apart returns a plan in which the parts of some groups are computed wherever they are read.
func Apart(n Node, groups []int) Node {
	return bottomUp(n, func(n Node) Node {
		if s, ok := n.(*Shared); ok && slices.Contains(groups, s.Group) {
			return s.Input
		}
		return n
	})
}

// Narrow drops the columns that nobody reads. Of a shared part those stay that any reader takes.
func Narrow(n Node) Node { return rulePrune(n, nil) }

// sharedParts are the shared parts of a plan while columns are dropped: first each reader says what it takes, then the part loses the rest.
type sharedParts map[int]*sharedPart

type sharedPart struct {
	input Node
	taken need
	at    moved // where its columns are now; nil before it lost any
	out   *Shared
}

// narrowShared drops the columns of shared parts that no reader takes. Each reader is a Project over a Shared by now.
func narrowShared(n Node) Node {
	parts := sharedParts{}
	if parts.note(n); len(parts) == 0 {
		return n
	}
	for {
		// What reads a part has a larger number, and has said what it takes.
		next := -1
		for group, p := range parts {
			if p.at == nil {
				next = max(next, group)
			}
		}
		if next < 0 {
			return parts.put(n)
		}
		p := parts[next]
		p.input, p.at = prune(p.input, p.taken)
		parts.note(p.input)
	}
}

// note adds up what is taken of each part that is read in n, and not within another.
func (parts sharedParts) note(n Node) {
	s, ok := n.(*Shared)
	if !ok {
		for _, in := range n.Inputs() {
			parts.note(in)
		}
		return
	}
	p := parts[s.Group]
	if p == nil {
		p = &sharedPart{input: s.Input, taken: make(need, len(s.taken))}
		parts[s.Group] = p
	}
	for i, t := range s.taken {
		p.taken[i] = p.taken[i] || t
	}
}

// put puts the parts where they are read, with the readers' columns at their new places.
func (parts sharedParts) put(n Node) Node {
	if p, ok := n.(*Project); ok {
		if s, ok := p.Input.(*Shared); ok {
			return parts.read(p, parts[s.Group], s.Group)
		}
	}
	return Rebuild(n, parts.put)
}

func (parts sharedParts) read(p *Project, part *sharedPart, group int) Node {
	if part.out == nil {
		part.out = &Shared{Input: parts.put(part.input), Group: group}
	}
	out := &Project{part.out, part.at.exprs(p.Exprs), p.Names}
	if len(out.Exprs) != len(part.out.Fields()) {
		return out
	}
	for i, e := range out.Exprs {
		if c, ok := e.(*expr.Column); !ok || c.Index != i {
			return out
		}
	}
	return part.out
}
