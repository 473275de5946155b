// Package decorrelate turns subqueries into joins. No subquery runs once per row, and no stage after binding has to
// know about subqueries.
//
// The binder collects each Subquery and leaves a placeholder in its expression. Once the input of the clause is known,
// a Joiner joins the subquery to it:
//
//	[NOT] EXISTS, [NOT] IN as a conjunct    semi join, anti join or null-aware anti join
//	the same under OR, in CASE or SELECT    count of matches; IN also counts NULLs, to distinguish FALSE from NULL
//	> ALL, <= ANY and the like              minimum or maximum, plus counts of rows and of values
//	scalar subquery                         cross join with its row, or left join on the correlated values
//
// A correlated subquery is first unnested (Neumann and Kemper, "Unnesting Arbitrary Queries", BTW 2015). For example,
//
//	SELECT (SELECT COUNT(*) FROM labs l WHERE l.patient = p.id) FROM patients p
//
// becomes
//
//	SELECT CASE WHEN s.found IS NOT NULL THEN s.n ELSE 0 END
//	FROM patients p
//	LEFT JOIN (SELECT patient, COUNT(*) n, TRUE found FROM labs GROUP BY patient) s ON s.patient = p.id
//
// The 0 is the subquery's result over no rows, computed during binding. The price of unnesting is that the subquery may
// be evaluated for values that the outer query does not have, and an overflow there still fails the query. A second row
// of a scalar subquery, however, is an error only if an outer row matches it.
//
// Decorrelator also handles LATERAL and subqueries in ON. Nothing here is safe for concurrent use.
//
// Test it with: make test PKG=./bench/conformance
package decorrelate
