package btree_test

import (
	"cmp"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/assaydb/assay/raft/btree"
)

type key int

func (a key) Compare(b key) int { return cmp.Compare(a, b) }

func checkTree(t *testing.T, tree *btree.Tree[key, int], want map[key]int, pivot key) {
	t.Helper()
	if got := maps.Collect(btree.All(tree)); tree.Len() != len(want) || !maps.Equal(got, want) {
		t.Fatalf("contents differ: %d keys, Len %d, want %d", len(got), tree.Len(), len(want))
	}

	var keys []key
	visit := func(k key, _ int) bool {
		keys = append(keys, k)
		v, ok := btree.Get(tree, k)
		return ok && v == want[k]
	}
	btree.Descend(tree, pivot, visit)
	slices.Reverse(keys)
	btree.Ascend(tree, pivot+1, visit)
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
				btree.Set(&tree, k, i)
				model[k] = i
			} else {
				btree.Delete(&tree, k)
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

// A generic method would cost seconds in each package that imports the catalog.
func TestTreeHasOnlyTheMethodsOfItsHeader(t *testing.T) {
	for method := range reflect.TypeFor[*btree.Tree[key, int]]().Methods() {
		if method.Name != "Len" && method.Name != "SetGeneration" {
			t.Errorf("make %s a function", method.Name)
		}
	}
}
