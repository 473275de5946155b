// Package segment writes and reads segments, the immutable Parquet files of one partition, and their statistics files.
//
// A [Writer] turns batches into a file. Values are buffered per column (write_buffer.go) until a row group is full
// (write_rowgroup.go), then encoded and compressed into pages (write_page.go). It can also take chunks from another
// segment as they are stored (write_copy.go).
//
// [Open] returns a [File], and a [ChunkReader] decodes one column of one row group page by page into vectors,
// preserving dictionary codes (read_page.go). [OpenForeign] offers the same API for Parquet files from other programs.
// [IndexCache] and [PageCache] hold parsed indexes and decoded pages between queries, and a [ReadAhead] starts reads
// early. All decoding runs under one recover (guard.go), so corrupt input becomes errs.Corrupt. The file layout is
// drawn in index.go.
//
// A File may be shared; a Writer or ChunkReader belongs to one goroutine. Writer and File.HashColumns work in parallel,
// in goroutines that exit before the call returns.
package segment
