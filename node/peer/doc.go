// Package peer implements the port between nodes: Raft streams and HTTP/1.1, multiplexed over mutual TLS 1.3.
//
// A Network accepts and dials connections. Both ends present a certificate that names their node (package certs). The
// caller verifies that it reached the intended node, and the callee that the caller is a member. The first four bytes
// select the protocol: `RAF1` starts a Raft stream and is echoed on acceptance; anything else is HTTP.
//
// # Serving
//
// Each subsystem registers its handlers:
//
//	n.Handle("POST /fragments", func(w http.ResponseWriter, r *http.Request) error { ... })
//
// HandleOpen also admits nodes that have yet to join. From(r) identifies the caller. A handler returns its error
// instead of writing it. Before the response has started, the error becomes a status and a body. Afterwards it is sent
// in an HTTP trailer, and the caller's Read returns it instead of io.EOF. An errs.Error keeps its kind, code, text,
// hint and other fields; any other error arrives as Internal. A handler that sets Content-Length can only fail before
// its last byte, which aborts the connection.
//
// Calls are full duplex, and TCP provides backpressure. r.Context() is canceled promptly when the caller cancels, dies
// or is partitioned away, even if the handler does no I/O. (Except on Linux, a caller that disconnects before its whole
// body was read is only detected by the next read or write.)
//
// # Calling
//
// Call sends a request to a node and returns a 2xx response or an error. The body must be closed, and is complete only
// once Read has returned io.EOF. Connections are pooled. An unreachable node yields an Unavailable error, and may or
// may not have executed the request. Only GET requests and requests that net/http knows were not delivered are retried.
//
// # Membership
//
// Config.Known consults the local catalog. After downtime that catalog may lack newer members, so the node would reject
// the very leader that is trying to update it. It therefore asks the members it knows to vouch for unknown callers.
//
// A Network runs an accept loop, a connection monitor and one goroutine per connection. It is safe for concurrent use.
package peer
