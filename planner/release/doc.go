// Package release turns a query that counts people into cells that outsiders may read.
//
// [Check] accepts a bound query only if its one measure is a count of distinct subjects and no key identifies anybody.
// The resulting [Query] is narrowed to lists and periods, and gives the plan of the exact counts. A [Protector] applies
// a [Rule] to those as they stream by, so that they are never stored. A [Run] takes these steps on a store.Path.
//
// No rule survives free filters, because two counts that differ by one person give that person away. So the cells are
// chosen and protected once, and the read path knows nothing of them.
//
// Only package planner calls it. It has no state and no goroutines.
//
// Test it with: make test PKG=./bench/permissions
package release
