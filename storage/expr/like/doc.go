// Package like matches SQL LIKE patterns without backtracking. Start with [Compile].
//
// Test it with: make test PKG=./storage/expr
package like
