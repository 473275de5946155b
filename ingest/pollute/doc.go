// Package pollute generates messy CSV and JSON Lines files for tests, together with the expected outcome of loading
// each: columns, types, rows, rejects and counts. Expectations derive from the logical rows, never from a scanner, so
// they are an independent oracle.
//
// Corpus returns the deterministic CSV cases: each kind of pollution alone, then seeded combinations. Objects does the
// same for JSON Lines. Mutate corrupts a file at random, after which only the load's accounting can be checked. The
// package starts no goroutines.
//
// Test it with: make test PKG=./ingest
package pollute
