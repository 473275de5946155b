// Package planner runs SQL statements.
//
// [Engine.Query] takes a [Request] and returns a [Result]. Each step has a file here and a package that does the work:
//
//	parse      dispatch.go  sqlparse
//	authorize  access.go    guard
//	bind       plan.go      bind, against one catalog snapshot
//	plan       plan.go      logical and physical, with statistics
//	admit      plan.go      admission
//	run        query.go     scatter
//	store      store.go     store, and on top of it materialize and release
//	or send    result.go    encode
//
// An Engine is safe for concurrent use and starts no goroutine that outlives a query. Each Result belongs to one
// goroutine and must be closed.
package planner
