// Package attach creates read-only tables over Parquet files written by other systems, without copying them. The
// files are plain, or the current snapshot of a Delta Lake or Iceberg table.
//
// Attach is the only entry point. It starts no goroutines.
package attach
