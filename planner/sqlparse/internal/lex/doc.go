// Package lex tokenizes a SQL statement, guards Vitess's parser against it and reports syntax errors.
//
// A [Source] holds the text and its tokens. [Source.Apply] edits the text that Vitess will parse, while every [Token]
// keeps its [Pos] in the original, so errors point at what the user wrote. A Source is not safe for concurrent use.
//
// Test it with: make test PKG=./planner/sqlparse
package lex
