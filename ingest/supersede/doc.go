// Package supersede decides which version of each result counts, within one source of a table with a key.
//
// [Compare] takes the rows that arrive, those that leave and the deliveries that stay, and returns a [Comparison]:
// which rows belong on another shelf (see schema.Shelf), and the [Counts] for a receipt. It works in three passes:
//
//	read.go      hash the keys, and sort the hashes externally
//	contents.go  hash the cells of the versions that have met
//	rank.go      rank the versions of each key, and mark the rows that move (within a file, see line_order.go)
//
// A statement's rows that arrive as they left are ruled out beforehand (net_change.go).
// The last pass applies earlier statements (ruling.go), compares patients (patients.go) and counts (count.go).
// A deletion outlasts its file (deletions.go) and its key (former_key.go).
//
// For a table without a key, a [Sample] tells whether it needs one.
//
// The Comparison then fills drafts with the rows in their new places. The package commits nothing, and checks no
// rights. It hashes, sorts and copies on several goroutines, but nothing in it is safe for concurrent use.
package supersede
