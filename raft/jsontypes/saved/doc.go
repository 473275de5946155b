// Package saved holds the types of raft/saved that the HTTP API shows: endpoints, dashboards and functions.
//
// They stand apart so that http/client can use them without importing the server. raft/saved has an alias for each.
// The two packages share a name because the schemas of OpenAPI and the client's signatures are named after it.
package saved
