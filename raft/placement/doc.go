// Package placement decides which members should store a segment. Placement is a pure function of the catalog's
// members, so it is never stored and every node computes the same result.
//
// [Rule] implements weighted rendezvous hashing with zones. It is immutable and safe for concurrent use.
package placement
