// Package measure holds the types of raft/measure that the HTTP API shows: the [Columns] of a result.
//
// They stand apart so that http/client can use them without importing the server. raft/measure has an alias for each.
// The two packages share a name because the schemas of OpenAPI and the client's signatures are named after it.
package measure
