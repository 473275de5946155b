// Package quotient rewrites a plan so that decimal division stays exact until its result is displayed.
//
// As in MySQL, 1/3 displays as 0.3333, yet 1/3*3 is 1.0000. The binder gives such values an Unrounded type, which
// execution does not support. Lower removes these types (see expr.Lowering). Each quotient column keeps its displayed
// value, and where an operator computes with it or compares it, the input gets a second column with the exact
// fraction. For SELECT q * 3 FROM (SELECT a / b AS q FROM t) with a = 1 and b = 3:
//
//	Project "exact q" * 3     1.0000
//	  Project q, "exact q"    0.3333, 1/3
//
// Fractions are requested top-down, so a query that only displays quotients pays nothing.
//
// Test it with: make test PKG=./bench/conformance
package quotient
