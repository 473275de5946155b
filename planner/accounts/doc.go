// Package accounts runs the SQL statements about users, roles, grants, row policies and masks.
//
// A [Change] translates a statement into an edit of package access, which authorizes and validates it as it does for
// the HTTP API. [Show] and [Explain] describe the policy as tables of text. The package starts no goroutines.
//
// Test it with: make test PKG=./bench/permissions
package accounts
