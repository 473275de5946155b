// Package reported treats a column and its companions (see schema.Role) as the one value that a laboratory reported.
//
// While a statement is bound, Companion stands for "the comparator (or text) of this expression". That marker passes
// through aliases, grouping and decorrelation like any call. Resolve then follows each one down the plan to its table,
// and widens the nodes in between. A view or subquery thus need not select the companions, and a statement that does
// not ask for them keeps its plan. ReadSigns gives comparisons the signs of their operands in the same way. Check finds
// the places where a number is used without its companions, and Strip removes the last markers, so the optimizer and
// other nodes see only ordinary expressions.
//
//	marker.go     the markers
//	function.go   CERTAINLY_ABOVE, CERTAINLY_BELOW and AS_REPORTED; substitute.go has LIMITS_AS
//	signs.go      ReadSigns; compare.go has what a comparison then computes, and threshold.go prepares its constants
//	condition.go  small builders of conditions
//	target.go     splitting an assigned value among a column and its companions
//	resolve.go    Resolve; trace.go follows a value through plan nodes, carry.go through expressions
//	pick.go       the companions of ARG_MAX, LAG and the like; align.go keeps the parts of one result together
//	rounding.go   the sign of a limit that is rounded
//	check.go      Check; warning.go has its messages
//	decide.go     the uses of a sign by which a query says how limits count; undecided.go has those it omits
//	judge.go      the probes of its doubts; relevance.go says when a limit can change an expression
//	groups.go     the probes of aggregates and grouping keys; order.go has those of orders
//	unused.go     the columns that a statement never reads
//	word.go       the words that can make a figure wrong
//	common.go     the parts that a probe computes once
//	shown.go      AppendSigns, for a client that shows a number with its sign
//	label.go      Labels, which follows the unit of a value in the same way
//	dropped.go    probes for the signs and words that a write would lose
//
// Only package bind calls it. It has no state and no goroutines.
//
// Test it with: make test PKG=./node
package reported
