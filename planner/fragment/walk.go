package fragment

// Find lists the nodes of one type in a tree, each before its inputs.
func Find[T Node](n Node) (found []T) {
	if x, ok := n.(T); ok {
		found = append(found, x)
	}
	for _, in := range n.Inputs() {
		found = append(found, Find[T](in)...)
	}
	return found
}

// MapInputs returns a copy of n that reads f of each input. A leaf is not copied.
func MapInputs(n Node, f func(Node) Node) Node {
	switch n := n.(type) {
	case *Filter:
		c := *n
		c.Input = f(n.Input)
		return &c
	case *Project:
		c := *n
		c.Input = f(n.Input)
		return &c
	case *Sort:
		c := *n
		c.Input = f(n.Input)
		return &c
	case *Limit:
		c := *n
		c.Input = f(n.Input)
		return &c
	case *Aggregate:
		c := *n
		c.Input = f(n.Input)
		return &c
	case *Window:
		c := *n
		c.Input = f(n.Input)
		return &c
	case *Generate:
		c := *n
		c.Input = f(n.Input)
		return &c
	case *Expand:
		c := *n
		c.Input = f(n.Input)
		return &c
	case *SetAside:
		c := *n
		c.Input = f(n.Input)
		return &c
	case *HashJoin:
		c := *n
		c.Probe, c.Build = f(n.Probe), f(n.Build)
		return &c
	case *Union:
		c := &Union{}
		for _, branch := range n.Branches {
			c.Branches = append(c.Branches, f(branch))
		}
		return c
	}
	if len(n.Inputs()) > 0 {
		panic("BUG: MapInputs does not know a node")
	}
	return n
}
