// Package retype converts the stored values of a column to another type.
//
// Uploaded files are not retained, but their cells can be rebuilt: a text column holds them verbatim, and a typed
// column holds the value, with any comparison sign or odd text in its companion columns. The rebuilt cells pass through
// the same inference and conversion as those of a load.
//
//	crp VARCHAR       crp DECIMAL   crp__comparator   crp__text
//	4,2          ->   4.2           NULL              NULL
//	<0,5              0.5           <                 NULL
//	pending           NULL          NULL              pending
//
// A Plan examines or rewrites one delivery, or defines the new table from the counts of all. It is not safe for
// concurrent use. Package ingest shares that work among the nodes, and commits the result.
//
// Test it with: make test PKG='./ingest/rewrite ./ingest'
package retype
