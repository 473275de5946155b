// Package intern assigns IDs to distinct values, from 0 in order of first appearance.
//
// Table interns byte strings. Texts of up to 15 bytes are stored inline in a Key, longer ones in an Arena. Tuples
// interns rows of several words. Both are open-addressing hash tables that look up a batch at a time, so that cache
// misses overlap. Neither is safe for concurrent use.
package intern
