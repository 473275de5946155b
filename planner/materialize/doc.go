// Package materialize computes a materialized view, or those of its parts that are behind.
//
// A [Refresh] binds the view's query on a store.Path, records what it reads (inputs.go), lets the table follow the
// query's columns (definition.go), and limits the query to the periods or slots that have changed (grain.go), and
// likewise the probes of its doubts ([Scope]). What "behind" means is in raft/summary. Until the refresh is committed,
// a query reads those parts from a [Current].
//
// Only package planner calls it, with the rights of the view's owner. It has no state and starts no goroutines.
//
// Test it with: make test PKG=./bench/permissions
package materialize
