package btree

import "slices"

// Pair is a key and its value. The value comes first because a trailing zero-size field would be padded.
type Pair[K Ordered[K], V any] struct {
	Value V
	Key   K
}

// Builder bulk-loads an empty tree from keys in ascending order, producing full nodes.
type Builder[K Ordered[K], V any] struct {
	tree   *Tree[K, V]
	leaves []*node[K, V]
}

// NewBuilder returns a builder for the empty tree t.
func NewBuilder[K Ordered[K], V any](t *Tree[K, V]) *Builder[K, V] { return &Builder[K, V]{tree: t} }

// Add appends a pair. It returns false and adds nothing unless k is greater than all previous keys.
func (b *Builder[K, V]) Add(k K, v V) bool {
	var last *node[K, V]
	if n := len(b.leaves); n > 0 {
		last = b.leaves[n-1]
		if last.keys[len(last.keys)-1].Compare(k) >= 0 {
			return false
		}
	}
	if last == nil || len(last.keys) == maxKeys {
		last = newLeaf(b.tree)
		b.leaves = append(b.leaves, last)
	}

	last.keys, last.vals = append(last.keys, k), append(last.vals, v)
	b.tree.size++
	return true
}

// Finish builds the inner nodes. Lookups find nothing until it is called.
func (b *Builder[K, V]) Finish() {
	level := b.leaves
	for len(level) > 1 {
		var above []*node[K, V]
		for children := range slices.Chunk(level, maxKeys) {
			n := &node[K, V]{gen: b.tree.gen, keys: make([]K, 0, maxKeys), children: withFullCap(children)}
			for _, child := range children {
				n.keys = append(n.keys, child.keys[0])
			}
			above = append(above, n)
		}
		level = above
	}

	if len(level) == 1 {
		b.tree.root = level[0]
	}
}

// Fill sorts pairs in place and bulk-loads them into the empty tree t. It returns false on a duplicate key, in which
// case t must be discarded.
func Fill[K Ordered[K], V any](t *Tree[K, V], pairs []Pair[K, V]) bool {
	slices.SortFunc(pairs, func(a, b Pair[K, V]) int { return a.Key.Compare(b.Key) })
	b := Builder[K, V]{tree: t}
	for i := range pairs {
		if !b.Add(pairs[i].Key, pairs[i].Value) {
			return false
		}
	}
	b.Finish()
	return true
}
