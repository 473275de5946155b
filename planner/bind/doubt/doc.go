// Package doubt decides whether a warning or a refusal concerns an answer.
//
// The binder can tell that AVG(value) would take a limit for a measurement, but not whether the rows of this query have
// any. So it raises a [Doubt] with probes: small plans that look for such a row among those that can reach the answer.
//
//	SELECT AVG(value) FROM labs WHERE test = 'CHOL' AND value > 5
//	SELECT TRUE       FROM labs WHERE test = 'CHOL' AND value__comparator IS NOT NULL
//
// [Follow] builds a probe from the bound plan, so it has the same row policies and masks, and finds no hidden row. It
// leaves out the conditions on the doubted value, which may be what is wrong. A probe may thus find too much, but never
// too little. All questions about one test share it, and it usually finds nothing.
//
// If it finds something, each [Site] that uses the value is judged by its own rows: each aggregate, each comparison and
// the answer itself. Under a LIMIT that may end the query early, only the sites are judged. A [Test] combines the
// probes, and package planner runs them.
//
// A doubt with a [Figure] concerns a computed figure, and is a refusal. Any other concerns cells that are returned as
// they are stored, and is a warning.
//
// Probes are built only when they are about to run ([Deferred]), and charge the statement's budget of steps.
//
// A [Memory] keeps the outcomes of probes until their rows change. After a load, most then read only the deliveries
// that have changed (incremental.go). The package has no other state, and no goroutines.
//
// Test it with: make test PKG='./bench/conformance ./node'
package doubt
