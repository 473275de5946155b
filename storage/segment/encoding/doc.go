// Package encoding converts between vectors and the uncompressed bodies of Parquet pages.
//
// [Encoder] and [Decoder] handle whole pages in the encodings that segments use, and [DictBuilder] assigns dictionary
// codes. [Hybrid] and [Values] support incremental decoding of foreign files. Pages store values densely, without
// NULLs; [SpreadRows] restores their row positions.
//
// All types reuse their buffers and belong to one goroutine. Decoders can panic on corrupt input, so callers must
// recover.
package encoding
