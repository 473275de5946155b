// Package lineage follows the identifiers of people through a bound plan.
//
// A [Tracer] describes each column of a plan as a [Column]: whether it is the subject of a table, the source that
// goes with it, something computed from it, or another fact about one person. [Tracer.Inherit] derives from that the
// subject of a table that stores the rows, and package release uses it to check what a release counts and shows.
// [Tracer.Store] also rewrites the plan, so that a copy carries what its query leaves out. [Tracer.StoreGroups] does
// the same where only the rows can tell whether they stem from one patient, as after DISTINCT or GROUP BY; see
// strand.go, and feeding.go for single cells. [Tracer.WithoutOptedOut] keeps the patients who have opted out from the
// totals that a steward stores. raft/protection/DESIGN.md has the rules.
//
// The analysis prevents accidents and is no defence against somebody who may read the rows: conditions carry nothing,
// so a long CASE can still spell out an identifier.
//
// The package has no state and no goroutines.
package lineage
