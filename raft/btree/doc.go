// Package btree is an in-memory copy-on-write B+tree.
//
// Every node belongs to the generation that created it. A [Tree] modifies nodes of its current generation in place and
// copies all others, so taking a snapshot is an assignment:
//
//	frozen := t
//	t.SetGeneration(next)
//	btree.Set(&t, k, v) // frozen is unaffected
//
// With a million keys in full nodes of 32, that Set copies the 4 nodes on the path to k. Later changes on the same path
// copy nothing until the next generation.
//
// A tree has one writer. Frozen copies may be read concurrently without locks. [Builder] and [Fill] bulk-load a tree.
//
// The operations are functions, as in package slices. Go compiles all methods of a generic type again in every package
// that can reach the type, even through unexported fields, and most of Assay can reach the catalog's 19 trees. A
// generic function is compiled only where it is called.
package btree
