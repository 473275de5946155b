package btree

import "slices"

// maxKeys is a node's capacity: large enough for shallow trees, small enough that copying a path costs a few KiB.
const maxKeys = 32

// Ordered is a key with a total order. Compare follows the convention of cmp.Compare.
type Ordered[K any] interface{ Compare(K) int }

// Tree is a sorted map. The zero value is an empty tree.
type Tree[K Ordered[K], V any] struct {
	root *node[K, V]
	size int
	gen  uint64
}

// node is a leaf (vals) or an inner node (children). keys[i] is a lower bound of children[i], but the first child also
// receives all smaller keys.
type node[K Ordered[K], V any] struct {
	gen      uint64
	keys     []K
	vals     []V
	children []*node[K, V]
}

// Len returns the number of keys.
func (t *Tree[K, V]) Len() int { return t.size }

// SetGeneration makes all existing nodes read-only for t, so that earlier copies of t no longer see its changes. gen
// must differ from the generation of every node in the tree.
func (t *Tree[K, V]) SetGeneration(gen uint64) { t.gen = gen }

// Get returns the value at k.
func (t *Tree[K, V]) Get(k K) (v V, ok bool) {
	n := t.root
	if n == nil {
		return v, false
	}
	for n.children != nil {
		n = n.children[n.child(k)]
	}
	if i, found := n.search(k); found {
		return n.vals[i], true
	}
	return v, false
}

// Set inserts or replaces the value at k.
func (t *Tree[K, V]) Set(k K, v V) {
	if t.root == nil {
		t.root = t.newLeaf()
	}

	root, right, added := t.insert(t.root, k, v)
	if added {
		t.size++
	}

	t.root = root
	if right != nil {
		t.root = &node[K, V]{
			gen:      t.gen,
			keys:     withFullCap([]K{root.keys[0], right.keys[0]}),
			children: withFullCap([]*node[K, V]{root, right}),
		}
	}
}

// Delete removes k and reports whether it was present. It drops empty nodes but does not rebalance, which suits
// workloads that delete whole key ranges.
func (t *Tree[K, V]) Delete(k K) bool {
	if _, ok := t.Get(k); !ok {
		return false
	}
	t.root = t.remove(t.root, k)
	for t.root != nil && len(t.root.children) == 1 {
		t.root = t.root.children[0]
	}
	t.size--
	return true
}

// Ascend calls fn for each key >= k in ascending order until fn returns false.
func (t *Tree[K, V]) Ascend(k K, fn func(K, V) bool) {
	if t.root != nil {
		t.root.ascend(k, true, fn)
	}
}

// All calls fn for each key in ascending order until fn returns false.
func (t *Tree[K, V]) All(fn func(K, V) bool) {
	var zero K
	if t.root != nil {
		t.root.ascend(zero, false, fn)
	}
}

// Descend calls fn for each key <= k in descending order until fn returns false.
func (t *Tree[K, V]) Descend(k K, fn func(K, V) bool) {
	if t.root != nil {
		t.root.descend(k, true, fn)
	}
}

func (t *Tree[K, V]) newLeaf() *node[K, V] {
	return &node[K, V]{gen: t.gen, keys: make([]K, 0, maxKeys), vals: make([]V, 0, maxKeys)}
}

// mutable returns n if it belongs to the current generation, and a copy otherwise.
func (t *Tree[K, V]) mutable(n *node[K, V]) *node[K, V] {
	if n.gen == t.gen {
		return n
	}
	c := &node[K, V]{gen: t.gen, keys: withFullCap(n.keys)}
	if n.children != nil {
		c.children = withFullCap(n.children)
	} else {
		c.vals = withFullCap(n.vals)
	}
	return c
}

// withFullCap copies s into a slice with the capacity of a full node.
func withFullCap[T any](s []T) []T { return append(make([]T, 0, maxKeys), s...) }

func (t *Tree[K, V]) insert(n *node[K, V], k K, v V) (self, right *node[K, V], added bool) {
	n = t.mutable(n)
	if n.children != nil {
		i := n.child(k)
		if i == 0 && k.Compare(n.keys[0]) < 0 {
			n.keys[0] = k // keeps the keys sorted when the first child splits
		}

		n.children[i], right, added = t.insert(n.children[i], k, v)
		if right == nil {
			return n, nil, added
		}

		key, child := right.keys[0], right
		if right = t.split(n, i+1); right != nil && i+1 >= len(n.keys) {
			j := i + 1 - len(n.keys)
			right.keys, right.children = slices.Insert(right.keys, j, key), slices.Insert(right.children, j, child)
			return n, right, added
		}
		n.keys, n.children = slices.Insert(n.keys, i+1, key), slices.Insert(n.children, i+1, child)
		return n, right, added
	}

	i, found := n.search(k)
	if found {
		n.vals[i] = v
		return n, nil, false
	}
	if right = t.split(n, i); right != nil && i >= len(n.keys) {
		j := i - len(n.keys)
		right.keys, right.vals = slices.Insert(right.keys, j, k), slices.Insert(right.vals, j, v)
		return n, right, true
	}
	n.keys, n.vals = slices.Insert(n.keys, i, k), slices.Insert(n.vals, i, v)
	return n, right, true
}

// split prepares n for an insertion at position at. If n is full, it moves the upper half to a new right sibling and
// returns that. An insertion at the end moves nothing, so ascending keys leave full nodes.
func (t *Tree[K, V]) split(n *node[K, V], at int) *node[K, V] {
	if len(n.keys) < maxKeys {
		return nil
	}

	cut := maxKeys / 2
	if at == maxKeys {
		cut = maxKeys
	}

	right := &node[K, V]{gen: t.gen, keys: withFullCap(n.keys[cut:])}
	if n.children != nil {
		right.children = withFullCap(n.children[cut:])
		clear(n.children[cut:])
		n.children = n.children[:cut]
	} else {
		right.vals = withFullCap(n.vals[cut:])
		clear(n.vals[cut:])
		n.vals = n.vals[:cut]
	}

	clear(n.keys[cut:])
	n.keys = n.keys[:cut]
	return right
}

// remove deletes k, which must be present. It returns nil if the node becomes empty.
func (t *Tree[K, V]) remove(n *node[K, V], k K) *node[K, V] {
	n = t.mutable(n)
	if n.children == nil {
		i, _ := n.search(k)
		n.keys, n.vals = slices.Delete(n.keys, i, i+1), slices.Delete(n.vals, i, i+1)
	} else {
		i := n.child(k)
		if child := t.remove(n.children[i], k); child != nil {
			n.children[i] = child
			return n
		}
		n.keys, n.children = slices.Delete(n.keys, i, i+1), slices.Delete(n.children, i, i+1)
	}

	if len(n.keys) == 0 {
		return nil
	}
	return n
}

// search returns the position of k, or its insertion point.
func (n *node[K, V]) search(k K) (int, bool) {
	lo, hi := 0, len(n.keys)
	if hi > 0 && n.keys[hi-1].Compare(k) < 0 {
		return hi, false // fast path for ascending keys
	}

	for lo < hi {
		mid := int(uint(lo+hi) / 2)
		if n.keys[mid].Compare(k) < 0 {
			lo = mid + 1
		} else {
			hi = mid
		}
	}
	return lo, lo < len(n.keys) && n.keys[lo].Compare(k) == 0
}

// child returns the index of the child that covers k.
func (n *node[K, V]) child(k K) int {
	i, found := n.search(k)
	if found || i == 0 {
		return i
	}
	return i - 1
}

func (n *node[K, V]) ascend(k K, bounded bool, fn func(K, V) bool) bool {
	i := 0
	if n.children != nil {
		if bounded {
			i = n.child(k)
		}
		for ; i < len(n.children); i++ {
			if !n.children[i].ascend(k, bounded, fn) {
				return false
			}
			bounded = false
		}
		return true
	}

	if bounded {
		i, _ = n.search(k)
	}

	for ; i < len(n.keys); i++ {
		if !fn(n.keys[i], n.vals[i]) {
			return false
		}
	}
	return true
}

func (n *node[K, V]) descend(k K, bounded bool, fn func(K, V) bool) bool {
	i := len(n.keys) - 1
	if n.children != nil {
		if bounded {
			i = n.child(k)
		}
		for ; i >= 0; i-- {
			if !n.children[i].descend(k, bounded, fn) {
				return false
			}
			bounded = false
		}
		return true
	}

	if bounded {
		at, found := n.search(k)
		i = at - 1
		if found {
			i = at
		}
	}

	for ; i >= 0; i-- {
		if !fn(n.keys[i], n.vals[i]) {
			return false
		}
	}
	return true
}
