// Package guard applies a principal's rights to SQL. It is the planner's only source of access decisions.
//
// A [Resolver] serves one statement. [Resolver.Authorize] decides whether its kind may run at all. As the binder's
// policy, the Resolver turns grants, row policies and masks into expressions over each table. Rights are always
// today's, whichever snapshot the statement reads. The package starts no goroutines. The tests that need a whole node
// are in bench/permissions.
package guard
