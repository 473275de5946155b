// Package store is the one path on which a query's rows reach a table. CREATE TABLE AS, INSERT, temporary tables,
// materialized views and releases all take it, so a copy means what its query means, however it was made.
//
// A [Path] belongs to one statement. Its steps are:
//
//	column.go      declare columns, with their defaults and collations
//	content.go     bind the query and give its rows the table's layout, with all digits and companions
//	definition.go  number the table and its columns
//	subject.go     let the table inherit the subject, so that opt-outs and erasures reach the copy
//	origin.go      record from which tables, study and hospitals the rows come
//	update.go      do the same for the values of an UPDATE
//	private.go     keep a copy of protected data private
//	parts.go       cut the rows into deliveries, if the table is computed
//
// Planning, admission and running are the [Statement]'s. The package has no state and starts no goroutines.
//
// Test it with: make test PKG=./bench/permissions
package store
