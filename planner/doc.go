// Package planner runs SQL statements.
//
// [Engine.Query] takes a [Request] and returns a [Result]. It parses the text (sqlparse), resolves it against one
// catalog snapshot (bind), optimizes it (logical), splits it into stages (physical), waits for a permit (admission) and
// starts it (scatter). Begin with dispatch.go, then plan.go.
//
// An Engine is safe for concurrent use and starts no goroutine that outlives a query. Each Result belongs to one
// goroutine and must be closed.
package planner
