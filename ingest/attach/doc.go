// Package attach creates read-only tables over Parquet files written by other systems, without copying them. The
// files are plain, or the current snapshot of a Delta Lake or Iceberg table.
//
// A layout derives the columns and binds each file to them. What a file leaves open, such as the zone of its times, is
// decided here once and stored in its segment's location, so scans need no options. Whatever is left out or assumed
// becomes a [Warning].
//
// [Attach] is the only entry point; a refresh is an attachment with the request from [RefreshOf]. It starts no
// goroutines.
//
// Test it with: make test PKG=./cmd/assay RUN=Attach
package attach
