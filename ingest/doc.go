// Package ingest takes a file to its receipt: it turns an upload into sealed segments and one catalog command.
//
// Start with [Loader], [Request] and [Receipt], and then follow a load:
//
//	load.go         authorize, and open the upload              source, unpack, dialect; profile recalls the source
//	header.go       read a new header, or ask about it          blueprint; keep.go and answer.go
//	inspect.go      examine the cells, and choose the types     infer
//	conversion.go   convert the records, and fill a draft       rows, convert, reject; write
//	validate.go     count the rejects, and spot a duplicate     slots
//	key_load.go     compare the keys, if the table has one      keys; key_generate.go if the file has none
//	receipt.go      describe the file                           receipt
//	judge.go        look for findings that hold it              check, finding
//	replace.go      ask before its period loses results         check
//	commit.go       seal, replicate, and commit or hold it      write, txn
//
// The other files vary that path (split.go, rolling.go, amend.go, heal.go, rehearse.go), or handle a file's delivery
// afterwards (hold.go, revert.go, correct.go). Only a file creates a load. The rows of statements, retypes, erasures
// and materialized views belong to package rewrite, which shares the writer and the transaction; [New] connects them
// all.
//
// A load guarantees that each record is accepted, rejected or excluded by an erasure, and that the rows read back from
// disk hash to the rows converted. Otherwise it commits nothing.
//
// A load runs a reader, a scanner and a few converters, all of which have stopped when Load returns. Callers must limit
// concurrent loads, since each may use Config.MemoryBytes beside its part of Config.SharedBytes.
package ingest
