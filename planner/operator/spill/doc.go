// Package spill stores batches in temporary files when an operator exceeds its memory grant.
//
// A Dir owns the files of one query. Any number of goroutines append checksummed frames to a File; a Reader
// then reads them back. The package starts no goroutines.
package spill
