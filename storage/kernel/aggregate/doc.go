// Package aggregate defines the SQL aggregate functions and implements most of their accumulators.
//
// Resolve turns a name and argument types into a Spec, and New turns a Spec into an accum.State, which holds one
// aggregate for many groups. table.go lists the functions. DISTINCT and the percentiles have their own packages,
// distinct and quantile. Nothing here starts a goroutine.
//
// No result depends on the order of the rows or on how they were divided among states. Integers and decimals are summed
// exactly in 128 bits or more. Doubles, and the products behind CORR and its relatives, are summed exactly and
// rounded once: in fixed point, and outliers in a superaccumulator (R. M. Neal, "Fast exact summation using small and
// large superaccumulators", 2015). statistics.go turns such sums into results. Where SQL leaves a choice, as in
// ANY_VALUE, the smallest value wins; the planner adds sort keys where several calls must choose alike.
package aggregate
