// Package engine puts Assay, DuckDB and ClickHouse behind one interface, Engine. Each runs in its own process with its
// own data directory.
//
// An Engine is not safe for concurrent use. Assay is timed over HTTP, from the first byte sent to the last byte read.
// The rivals are timed in process, including fetching the result.
package engine
