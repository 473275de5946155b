// Package node assembles one Assay node from its components: store, catalog log, mirror, loader and query engine.
//
// [Open] starts them in dependency order and [Node.Close] stops them in reverse. The caller connects them to the HTTP
// API. [Restore] and [Recover] work offline, on the data directory of a stopped node.
//
// Background goroutines start in startBackground and startMirror. Close cancels them and waits for them.
package node
