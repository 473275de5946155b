// Package statistics answers the planner's questions about stored data from the segments' statistics files, without
// reading rows. Its one type, [Cache], is safe for concurrent use and starts no goroutines.
//
// Test it with: make test PKG=./bench/permissions
package statistics
