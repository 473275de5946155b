// Package like matches SQL LIKE patterns without backtracking. Start with [Compile].
package like
