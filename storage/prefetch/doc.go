// Package prefetch starts reads before their bytes are needed, so that waiting for a disk or an object store overlaps
// with other waits and with decoding.
//
// [New] wraps a file in a [Reader] for one piece of work. Goroutines of this package fetch ranges into memory
// (spans.go), within the limits of a [Pool]: all those of an [Object], and those of a local file that are better not
// left to the kernel (local.go). A [Link] paces the requests to one store, shares them fairly and repeats slow ones.
//
// Prefetching never changes what a read returns: whatever was not fetched, or failed, is read on demand.
package prefetch
