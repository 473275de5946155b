// Package correction words the refusal of a doubtful figure, and proposes statements that would not be refused.
//
// A [Finding] is a doubt that holds, with the counts of its rows. [Describe] names their tests, and [Proposals] amends
// the text of a query. A proposal rests on names alone, so package planner plans and probes it before it prints it.
//
// It has no state and no goroutines.
//
// Test it with: make test PKG='./planner/correction ./node'
package correction
