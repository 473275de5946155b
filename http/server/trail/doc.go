// Package trail writes the audit entries of HTTP requests. Statements, loads, sign-ins and changes to accounts are
// logged where they happen, for every protocol; this package adds downloads, administration and refusals. Every route
// states its [Mode].
//
// Test it with: make test PKG=./http/server
package trail
