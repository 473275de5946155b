// Package diag reports the errors and warnings of binding, with their positions in the SQL text. Its only type,
// Reporter, is not safe for concurrent use.
//
// Test it with: make test PKG=./bench/conformance
package diag
