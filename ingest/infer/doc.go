// Package infer decides which column each field of a file goes to, and with which type and format.
//
// A Collector examines every cell and produces Evidence. NewTable and Evolve then produce a Target: the table
// definition to load under, and the conversion plan. The rules for single cells are in ingest/convert. Nothing here is
// safe for concurrent use.
//
// Test it with: make test PKG=./ingest
package infer
