// Package compression compresses and decompresses Parquet pages.
//
// [Codec] handles the pages of segments and is safe for concurrent use. [RecordCompressor] is a faster zstd encoder for
// fixed-length identifiers, and [Decompressor] handles the untrusted pages of foreign files; each of those belongs to
// one goroutine.
package compression
