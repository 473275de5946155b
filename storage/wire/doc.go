// Package wire is the codec behind Assay's binary formats, on disk and on the network.
//
// A [Codec] either writes or reads. A type lists its fields once, in a function that serves both directions, so the
// encoder and the decoder cannot drift apart:
//
//	func (f *File) wire(w *wire.Codec) {
//		w.String(&f.Name)
//		wire.Varint(w, &f.Bytes)
//		for i := range wire.Slice(w, &f.Columns, 1, maxColumns) {
//			wire.Uvarint(w, &f.Columns[i])
//		}
//	}
//
// File{"a", 3, {1, 300}} becomes 01 61 | 06 | 02 01 ac 02. There are no tags and no framing: versions and checksums
// belong to the formats.
//
// # Rules
//
// A writer never stores through the pointers it is given, so goroutines may encode a shared value concurrently.
// Field functions must do the same, and assign only if [Codec.Reading].
//
// The first error is sticky. After it every read yields zero and every new list is empty, so callers check once, with
// [Codec.End]. Errors are plain; each format wraps them in its own error kind and code.
//
// Input is untrusted. A count is checked against the remaining input before anything is allocated. Every value has
// exactly one encoding and readers reject all others, so decoding and re-encoding reproduces the input.
//
// A Codec is not safe for concurrent use. It stays on the stack unless it is passed to a function value or an
// interface method.
package wire
