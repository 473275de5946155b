// Package coverage compares the deliveries that a table expects with the ones it has.
//
// An Expectation, stored as a catalog document, lists sources, periods and a deadline. The list of hospitals
// (raft/sources) narrows it to each source's first and last period. Report checks it against a snapshot, slot by slot,
// and NewGrid condenses that to a character for each slot. These functions are pure, and walk all deliveries.
//
// A Tracker serves the planner, which asks with every query. It follows the catalog instead.
//
// Test it with: make test PKG=./http/server
package coverage
