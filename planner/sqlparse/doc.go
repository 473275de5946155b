// Package sqlparse parses one SQL statement into a small syntax tree with source positions.
//
// Start with [Parse], [Statement], [Select] and [Expr]. The dialect is MySQL 8 plus common syntax from other engines.
// Vitess provides the grammar, and none of its types leave this package. A statement takes four steps:
//
//  1. internal/lex splits it into tokens and bounds its nesting, because Vitess trusts its input.
//  2. internal/bridge rewrites foreign syntax into markers that MySQL's grammar accepts.
//  3. Vitess parses the rewritten text.
//  4. The converters (convert_*.go) build the tree, decode the markers and restore positions.
//
// Parse is pure and safe for concurrent use.
package sqlparse
