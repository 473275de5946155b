// Package prefetch starts reads before their bytes are needed, so that waiting for a disk or an object store overlaps
// with other waits and with decoding.
//
// [New] wraps a file in a [Reader] for one piece of work. For a local file, the kernel does the reading (local.go).
// For an [Object], goroutines of this package fetch ranges into memory, within the limits of a [Pool] (object.go).
// Prefetching never changes what a read returns: whatever was not fetched, or failed, is read on demand.
package prefetch
