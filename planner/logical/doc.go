// Package logical defines the logical plan, a typed tree of relational operators, and the rules that optimize it.
//
// Start with Node in plan.go, then Rules in rule.go. Each rule has a rule_*.go file and golden plans in testdata;
// rule_pushdown.go is a good first read.
//
// Expressions refer to input columns by ordinal. Names are only for display. Plans contain no subqueries, views or
// variables, because planner/bind has resolved them, and nothing about segments, join order or the cluster, which
// planner/physical adds.
//
// A finished node is immutable and may appear more than once in a plan. The package has no state or goroutines.
package logical
