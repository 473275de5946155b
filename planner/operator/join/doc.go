// Package join implements the hash join: inner, left, semi, anti, NOT IN and ASOF.
//
// New returns the workers. A collector per build-side worker accumulates rows, which become one read-only hashTable. A
// prober per probe-side worker then emits the matches. If the build side exceeds the memory grant, both sides are
// partitioned to disk and joined partition by partition (a Grace hash join). swappedJoin builds on the left side when
// that is much smaller.
//
// A single integer key is looked up in an intIndex. Other keys are hashed, and short texts compared as two words. The
// rows of a key lie side by side (arrange.go). A rangeIndex narrows them, or all rows of a join without keys, by the
// inequalities or the LIKE of the condition. An ASOF join sorts them by time and searches them (asof.go).
//
// The build side is drained by one goroutine per worker. Probing runs on the callers' goroutines.
package join
