// Package rival runs DuckDB and ClickHouse for comparison with Assay. Both come from npm, pinned in package.json, and
// Find installs them on demand. Each runs in its own process for the whole benchmark.
//
// A Worker is not safe for concurrent use. Its only goroutine waits for the process to exit.
package rival
