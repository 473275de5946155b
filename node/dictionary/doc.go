// Package dictionary tells people what the platform has: tables and columns with their comments, and tests with their
// units and periods.
//
// A reader's entry comes from a query with that reader's rights. An entry that a steward has opened comes from all rows
// but those of opt-outs, and has no value and no rare test. Nothing is stored but the comments: the result cache keeps
// the tests until their table changes. The package has no state and no goroutines.
//
// Test it with: make test PKG=./node
package dictionary
