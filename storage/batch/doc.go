// Package batch defines the columnar data that operators exchange.
//
// A [Batch] is a set of columns plus a selection of rows. A [Vector] is one column, in one [Encoding] and one
// schema.Class. Kernels specialize on the encoding; other code uses the row accessors, which work for all of them.
// [FrameWriter] and [FrameReader] carry batches between nodes.
//
// A batch returned by Next is read-only and valid until the next call of Next on the same source; copy rows to retain
// them. Vectors are safe for concurrent reads.
package batch
