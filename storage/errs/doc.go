// Package errs defines [Error], which carries a [Kind], a stable code, a message for the user and, optionally, a hint
// and a position in an SQL statement.
//
// The kind is set where the cause is known and survives wrapping with %w. Details and hints may quote the caller's own
// input but must never contain values from tables.
//
// Test it with: make test PKG=./storage/errcode
package errs
