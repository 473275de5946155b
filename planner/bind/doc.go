// Package bind turns a parsed statement into a logical plan. It resolves names, assigns types, applies the access
// policy, and expresses all of SQL with the few operators of planner/logical.
//
// Binder is the entry point; Tables and Policy are its inputs. The work is divided among small binders, which
// newQueryBinder connects:
//
//	queryBinder      query.go      SELECT, set operations, VALUES
//	  cteBinder      cte*.go       WITH and WITH RECURSIVE
//	  fromBinder     from*.go      joins, LATERAL, PIVOT
//	    joinBinder   rows*.go      functions that return rows, with from_function.go and select_rows.go
//	    tableBinder  table*.go     table names, AS OF, TABLESAMPLE, filters; the only path to a Scan
//	    viewBinder   view.go       views
//	  selectBinder   select*.go    the clauses after FROM; select.go lists the steps
//	    overBinder   window*.go    OVER clauses and frames
//	exprBinder       expr*.go      expressions, aggregates, window calls, subqueries
//	  resolver       resolver*.go  column names, including correlated ones
//	  storedBinder   stored*.go    functions of CREATE FUNCTION
//
// They share a statement and recurse through its bindExpr and bindQuery. placeholder.go explains how an expression
// refers to values that are computed later. Scalar functions are bound by package function, subqueries become joins in
// planner/decorrelate, and packages reported (companion columns) and quotient make the final passes over the plan.
//
// Collations (collation*.go) and RAND (random.go) become ordinary expressions here, which later stages need not know.
//
// The package starts no goroutines. It executes queries in one case only: recursive CTEs, through Binder.Run.
//
// Its own tests are golden plans. The results of queries are tested in bench/conformance and bench/permissions.
package bind
