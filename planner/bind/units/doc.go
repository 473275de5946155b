// Package units finds where a bound plan may mix the units of a table's results, or leave out those that are not
// mapped to a standard unit.
//
// [Check] follows the value and its labels (see measure.Result) from each scan up the plan. An aggregate, comparison
// or bin of the value is safe if the unit is a grouping key, or if a condition allows only one. A value that leaves is
// safe beside its unit, and so are two values whose units a join or a partition has equated. Any other use becomes a
// doubt, whose probes count the units of the rows. So where a role is uncertain, the weaker one is right: it costs a
// probe, and no false warning. [Describe] finds the same roles in the rows that a copy stores. [Unmapped] is about the
// standard view.
//
//	origin.go     the roles; units.go follows them through plan nodes, and expression.go through expressions
//	condition.go  what a condition fixes or equates
//	lookup.go     tables that are joined by the unit, the test or the hospital; join_tree.go finds the tables
//	aggregate.go  uses in groups and windows; compare.go has those in comparisons, orders and formulas
//	meaning.go    where results begin
//	concealed.go  results whose unit the reader may not see
//	mixture.go    Check, and its messages; probe.go has the probes
//
// Only packages bind and store call it. It has no state and no goroutines.
//
// Test it with: make test PKG=./node
package units
