// Package inbox polls directories and object store prefixes, and loads each new or changed object exactly once.
//
// Inboxes manages a node's inboxes, each of which is a Watch on one location. Every object has a durable record: its
// version (size, modification time, ETag), its attempts, and the deliveries proposed for it. After a crash those are
// looked up in the catalog first, so no object is lost or loaded twice.
//
// A file may be visible while it is still being written, so it is loaded only once it has been unchanged for a while,
// and is checked again at its last byte. Failures are retried with exponential backoff, then marked dead until revived.
//
// Each inbox has one goroutine. Scan must not be called concurrently; everything else may be.
package inbox
