// Package datagen generates benchmark data as CSV. The main data set is LabBench: synthetic lab results from 200
// hospitals over 24 months.
//
// A Set plans the rows per hospital and month and assigns patients to hospitals. Rows are generated in chunks that
// depend only on the seed and their position, so the output is independent of worker count and scheduling. Values use
// integer arithmetic and are identical on every machine.
//
// WriteFiles and WriteSingle start workers and wait for them; everything else runs on the caller's goroutine. A Set is
// immutable and safe to share.
package datagen
