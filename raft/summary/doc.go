// Package summary says what a materialized view was computed from, and how far it is behind. It runs no goroutines.
//
// The view is a table with one delivery for each part: a period, a slot, or the whole result (see [Grain]). A refresh
// stores its rows and its [State] with one catalog command. [LagOf] compares that state with a later snapshot. The
// planner uses the [Lag] to choose what to compute for a reader or a refresh, and node/schedule to start a refresh.
//
// Test it with: make test PKG=./bench/permissions
package summary
