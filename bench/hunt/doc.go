// Package hunt is the differential tester: it looks for wrong answers over random tables of realistic size.
//
//	seed -> dataset -> Assay and DuckDB -> random queries -> compare -> shrink -> Case
//
// A dataset is a fact table and a dimension table whose distributions change within each column, stored in a random
// Layout. Each query is answered three times: by DuckDB, by Assay with its defaults, and by Assay under another Variant
// (threads, nodes, memory, one optimisation off). Assay's two answers must be identical; DuckDB's may differ only by
// floating-point error. What differs is shrunk to a Case, a file that the tests of this package replay.
//
// Run starts Config.Jobs goroutines, each with an in-process node and a DuckDB process of its own. The same seed gives
// the same tables, queries and variants. docs/testing.md is the manual.
package hunt
