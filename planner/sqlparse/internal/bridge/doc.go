// Package bridge rewrites syntax from Athena, Trino, Postgres, DuckDB and others into MySQL's grammar.
//
// [ToMySQL] makes one pass over the tokens. Syntax that MySQL lacks becomes a marker: a call, column or alias whose
// name starts with "sql:". Package sqlparse decodes the markers after parsing.
//
//	written                   parsed as
//	x::DATE                   `sql:cast`(x, 'DATE')
//	a || b + 1 = c            `sql:concat`(a, b + 1) = c
//	a ~ b                     `sql:match`(a, b)
//	a LIKE ANY (b, c)         a LIKE `sql:any of`(b, c)
//	f(x) FILTER (WHERE c)     `sql:filter`(f(x), c)
//	QUALIFY c                 WINDOW `sql:qualify` AS (ORDER BY c)
//	a INTERSECT b             a UNION SELECT * FROM (b) AS `sql:intersect`
//	t FULL JOIN u ON c        t LEFT JOIN u ON `sql:full` OR c
//	t FOR VERSION AS OF 7     (SELECT * FROM t WHERE `sql:version`(7)) AS t
//	FROM unnest(x) t          FROM (SELECT unnest(x) AS `sql:rows`) t
//	SELECT TOP 3 a            SELECT `sql:top`(3), a
//
// The parse tree alone carries the meaning; token positions matter only for errors. Valid MySQL keeps its meaning,
// which a fuzz test checks. The exceptions are ||, the clauses of a parenthesized query, aliases named QUALIFY, FULL,
// EXCEPT, INTERSECT, PREWHERE or FINAL, and functions named TOP, ROLLUP or CUBE.
//
// The rules (rewriter for clauses, exprRewriter for expressions) read tokens through a lookahead, track nesting in a
// cursor and write to an editor. Dispatch starts in bridge.go for punctuation and in keyword.go for words.
//
// Test it with: make test PKG=./planner/sqlparse
package bridge
