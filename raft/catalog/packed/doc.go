// Package packed encodes the schema types that the catalog stores: table definitions, values and segments.
//
// Segments stay encoded in memory, which keeps them small and free of pointers for the garbage collector to scan. They
// are arranged in a [Group] per partition, whose header lets a planner prune without unpacking the segments.
//
// These bytes are part of the replicated state and its hash, and must not change. The catalog's golden tests pin them.
//
// Test it with: make test PKG=./raft/catalog
package packed
