// Package ingest turns an upload into sealed segments, one catalog command and a Receipt.
//
//	open (source) -> dialect -> types (infer) -> rows -> segments (sink) -> commit
//
// Each stage is a package; this one connects them and commits. Start with Loader, Request and Receipt, then read
// load.go. A load guarantees that each record is accepted, rejected or excluded by an erasure, and that the rows read
// back from disk hash to the rows converted. Otherwise it commits nothing. A receipt later counts deleted ones apart.
//
// A load runs a reader, a scanner and a few converters, all of which have stopped when Load returns. Callers must limit
// concurrent loads, since each may use Config.MemoryBytes.
package ingest
