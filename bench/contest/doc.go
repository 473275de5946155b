// Package contest benchmarks Assay against its rivals. Run generates the data, loads or attaches it, checks that the
// engines return the same results, and only then times them. Runs are interleaved so that background load affects all
// engines equally.
//
// Everything runs on the caller's goroutine; the engines are child processes (bench/engine). Files are stored under
// Config.Work.
package contest
