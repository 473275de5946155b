package btree

import (
	"iter"
	"slices"
)

// maxKeys is a node's capacity: large enough for shallow trees, small enough that copying a path costs a few KiB.
const maxKeys = 32

// Ordered is a key with a total order. Compare follows the convention of cmp.Compare.
type Ordered[K any] interface{ Compare(K) int }

// Tree is a sorted map. The zero value is an empty tree.
type Tree[K Ordered[K], V any] struct {
	// If Hash is set, Set and Delete keep Sum equal to the sum of all items' hashes. Bulk loads do not.
	Hash func(K, V) Sum
	Sum  Sum

	header
	root *node[K, V]
}

// header is the part of a tree that depends on neither of its types, and can therefore have methods.
type header struct {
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
func (h *header) Len() int { return h.size }

// SetGeneration makes all existing nodes read-only for a tree, so that earlier copies of it no longer see its changes.
// gen must differ from the generation of every node in the tree.
func (h *header) SetGeneration(gen uint64) { h.gen = gen }

// Get returns the value at k.
func Get[K Ordered[K], V any](t *Tree[K, V], k K) (v V, ok bool) {
	n := t.root
	if n == nil {
		return v, false
	}
	for n.children != nil {
		n = n.children[childIndex(n, k)]
	}
	if i, found := search(n, k); found {
		return n.vals[i], true
	}
	return v, false
}

// Set inserts or replaces the value at k.
func Set[K Ordered[K], V any](t *Tree[K, V], k K, v V) {
	if t.Hash != nil {
		if old, ok := Get(t, k); ok {
			t.Sum.subtract(t.Hash(k, old))
		}
		t.Sum.Add(t.Hash(k, v))
	}

	if t.root == nil {
		t.root = newLeaf(t)
	}

	root, right, added := insert(t, t.root, k, v)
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
func Delete[K Ordered[K], V any](t *Tree[K, V], k K) bool {
	old, ok := Get(t, k)
	if !ok {
		return false
	}
	if t.Hash != nil {
		t.Sum.subtract(t.Hash(k, old))
	}

	t.root = remove(t, t.root, k)
	for t.root != nil && len(t.root.children) == 1 {
		t.root = t.root.children[0]
	}
	t.size--
	return true
}

// DeleteWhile deletes consecutive keys, starting at from, as long as they match.
func DeleteWhile[K Ordered[K], V any](t *Tree[K, V], from K, match func(K) bool) {
	var keys []K
	Ascend(t, from, func(k K, _ V) bool {
		if !match(k) {
			return false
		}
		keys = append(keys, k)
		return true
	})
	for _, k := range keys {
		Delete(t, k)
	}
}

// Ascend calls fn for each key >= k in ascending order until fn returns false.
func Ascend[K Ordered[K], V any](t *Tree[K, V], k K, fn func(K, V) bool) {
	if t.root != nil {
		ascend(t.root, k, true, fn)
	}
}

// All yields the items in ascending order.
func All[K Ordered[K], V any](t *Tree[K, V]) iter.Seq2[K, V] {
	return func(yield func(K, V) bool) {
		var zero K
		if t.root != nil {
			ascend(t.root, zero, false, yield)
		}
	}
}

// Descend calls fn for each key <= k in descending order until fn returns false.
func Descend[K Ordered[K], V any](t *Tree[K, V], k K, fn func(K, V) bool) {
	if t.root != nil {
		descend(t.root, k, true, fn)
	}
}

func newLeaf[K Ordered[K], V any](t *Tree[K, V]) *node[K, V] {
	return &node[K, V]{gen: t.gen, keys: make([]K, 0, maxKeys), vals: make([]V, 0, maxKeys)}
}

// mutable returns n if it belongs to the current generation, and a copy otherwise.
func mutable[K Ordered[K], V any](t *Tree[K, V], n *node[K, V]) *node[K, V] {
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

func insert[K Ordered[K], V any](t *Tree[K, V], n *node[K, V], k K, v V) (self, right *node[K, V], added bool) {
	n = mutable(t, n)
	if n.children != nil {
		i := childIndex(n, k)
		if i == 0 && k.Compare(n.keys[0]) < 0 {
			n.keys[0] = k // keeps the keys sorted when the first child splits
		}

		n.children[i], right, added = insert(t, n.children[i], k, v)
		if right == nil {
			return n, nil, added
		}

		key, child := right.keys[0], right
		if right = split(t, n, i+1); right != nil && i+1 >= len(n.keys) {
			j := i + 1 - len(n.keys)
			right.keys, right.children = slices.Insert(right.keys, j, key), slices.Insert(right.children, j, child)
			return n, right, added
		}
		n.keys, n.children = slices.Insert(n.keys, i+1, key), slices.Insert(n.children, i+1, child)
		return n, right, added
	}

	i, found := search(n, k)
	if found {
		n.vals[i] = v
		return n, nil, false
	}
	if right = split(t, n, i); right != nil && i >= len(n.keys) {
		j := i - len(n.keys)
		right.keys, right.vals = slices.Insert(right.keys, j, k), slices.Insert(right.vals, j, v)
		return n, right, true
	}
	n.keys, n.vals = slices.Insert(n.keys, i, k), slices.Insert(n.vals, i, v)
	return n, right, true
}

// split prepares n for an insertion at position at. If n is full, it moves the upper half to a new right sibling and
// returns that. An insertion at the end moves nothing, so ascending keys leave full nodes.
func split[K Ordered[K], V any](t *Tree[K, V], n *node[K, V], at int) *node[K, V] {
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
func remove[K Ordered[K], V any](t *Tree[K, V], n *node[K, V], k K) *node[K, V] {
	n = mutable(t, n)
	if n.children == nil {
		i, _ := search(n, k)
		n.keys, n.vals = slices.Delete(n.keys, i, i+1), slices.Delete(n.vals, i, i+1)
	} else {
		i := childIndex(n, k)
		if child := remove(t, n.children[i], k); child != nil {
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
func search[K Ordered[K], V any](n *node[K, V], k K) (int, bool) {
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

// childIndex returns the index of the child that covers k.
func childIndex[K Ordered[K], V any](n *node[K, V], k K) int {
	i, found := search(n, k)
	if found || i == 0 {
		return i
	}
	return i - 1
}

func ascend[K Ordered[K], V any](n *node[K, V], k K, bounded bool, fn func(K, V) bool) bool {
	i := 0
	if n.children != nil {
		if bounded {
			i = childIndex(n, k)
		}
		for ; i < len(n.children); i++ {
			if !ascend(n.children[i], k, bounded, fn) {
				return false
			}
			bounded = false
		}
		return true
	}

	if bounded {
		i, _ = search(n, k)
	}

	for ; i < len(n.keys); i++ {
		if !fn(n.keys[i], n.vals[i]) {
			return false
		}
	}
	return true
}

func descend[K Ordered[K], V any](n *node[K, V], k K, bounded bool, fn func(K, V) bool) bool {
	i := len(n.keys) - 1
	if n.children != nil {
		if bounded {
			i = childIndex(n, k)
		}
		for ; i >= 0; i-- {
			if !descend(n.children[i], k, bounded, fn) {
				return false
			}
			bounded = false
		}
		return true
	}

	if bounded {
		at, found := search(n, k)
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
