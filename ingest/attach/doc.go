// Package attach creates read-only tables over Parquet files written by other systems, without copying them.
//
// Attach is the only entry point. It starts no goroutines.
package attach
