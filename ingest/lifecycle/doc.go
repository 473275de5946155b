// Package lifecycle says how long a table keeps its periods: on disk, and at all.
//
// A [Rule] is a document of its table. [Rule.Horizons] turns it into two dates, by which every delivery is local, cold
// or expired; [Survey] lists the periods so, and [Set] stores a rule. node/tiering does the moving and retiring.
//
// The package has no state and runs no goroutines.
//
// Test it with: make test PKG=./http/server
package lifecycle
