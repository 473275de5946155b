// Package system defines what the database exposes about itself: the system tables (Columns), MySQL's
// information_schema (InformationRows) and the system variables (Variables).
//
// The binder needs only the columns. Rows are filled in after optimization, when the predicates are known: this package
// derives information_schema from a Catalog, and the engine produces the rows of the system tables. The package has no
// state or goroutines.
//
// Test it with: make test PKG=./bench/permissions
package system
