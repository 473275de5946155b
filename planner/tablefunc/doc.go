// Package tablefunc implements the functions that return rows: series, the parts of a text, and JSON_TABLE.
//
// A [Call] describes one in a plan. Its arguments are columns that the binder has computed and cast, and the binder
// converts its results too, so the many spellings of SQL come down to four kinds. A [Generator] yields the rows for one
// set of arguments, one at a time, so a series of any length needs no memory.
//
// Errors never quote a value, because a call may run on rows that the query's author cannot see. The package starts no
// goroutines, and a Generator belongs to one.
//
// Test it with: make test PKG=./bench/conformance
package tablefunc
