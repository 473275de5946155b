// Package resultcache keeps query results in a bounded amount of memory, and lets identical queries share one run. It
// does not know whether a result is still valid; package planner decides that. Start with [Cache.Get].
//
// The bound covers results that are being collected and evicted ones that a client still reads, which a general
// purpose cache would not count.
//
// A Cache is safe for concurrent use. Timers expire its entries. A [Fill] belongs to one goroutine.
package resultcache
