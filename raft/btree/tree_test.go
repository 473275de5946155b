package btree_test

import (
	"cmp"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/assaydb/assay/raft/btree"
)

type key int

func (a key) Compare(b key) int { return cmp.Compare(a, b) }

func checkTree(t *testing.T, tree *btree.Tree[key, int], want map[key]int, pivot key) {
	t.Helper()
	if got := maps.Collect(tree.All); tree.Len() != len(want) || !maps.Equal(got, want) {
		t.Fatalf("contents differ: %d keys, Len %d, want %d", len(got), tree.Len(), len(want))
	}

	var keys []key
	visit := func(k key, _ int) bool {
		keys = append(keys, k)
		v, ok := tree.Get(k)
		return ok && v == want[k]
	}
	tree.Descend(pivot, visit)
	slices.Reverse(keys)
	tree.Ascend(pivot+1, visit)
	if !slices.Equal(keys, slices.Sorted(maps.Keys(want))) {
		t.Fatalf("scans from %d give %v", pivot, keys)
	}
}

func TestTreeAndFrozenCopiesMatchAMap(t *testing.T) {
	const keySpace = 4000
	rng := rand.New(rand.NewPCG(1, 2))
	model := map[key]int{}
	var pairs []btree.Pair[key, int]
	for _, n := range rng.Perm(keySpace)[:1000] {
		pairs = append(pairs, btree.Pair[key, int]{Key: key(n), Value: n})
		model[key(n)] = n
	}
	var tree btree.Tree[key, int]
	btree.Fill(&tree, pairs)

	for gen := range 20 {
		frozen, frozenModel := tree, maps.Clone(model)
		tree.SetGeneration(uint64(gen + 1))
		for i := range 2000 {
			// The tree grows at first, then shrinks to almost nothing.
			if k := key(rng.IntN(keySpace)); rng.IntN(10) >= gen {
				tree.Set(k, i)
				model[k] = i
			} else {
				tree.Delete(k)
				delete(model, k)
			}
		}

		checkTree(t, &tree, model, key(rng.IntN(keySpace)))
		checkTree(t, &frozen, frozenModel, key(rng.IntN(keySpace)))
	}
}

func TestFillRejectsDuplicates(t *testing.T) {
	if btree.Fill(new(btree.Tree[key, int]), []btree.Pair[key, int]{{Key: 1}, {Key: 2}, {Key: 1}}) {
		t.Error("a duplicate key was accepted")
	}
}
