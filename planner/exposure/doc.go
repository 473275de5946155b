// Package exposure lists every way in which a role or user reaches the rows of a subject.
//
// It decides nothing and stores nothing. A [Survey] asks package access what each account sees of each table, and has
// each stored query bound with its owner's rights, so its [Row]s cannot differ from what is enforced. A view, endpoint
// or dashboard that runs with its reader's own rights opens no further way. The package runs no goroutines.
//
// Test it with: make test PKG=./bench/permissions
package exposure
