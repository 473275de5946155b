// Package rangecache keeps ranges of cold segments on the local disk.
//
// A [Cache] stores exactly what was fetched, one file per request, because blocks of a fixed size would multiply the
// bytes that a query over narrow columns fetches. It syncs and verifies nothing: it starts empty, and the pages of a
// segment carry their own checksums. It is safe for concurrent use and starts no goroutines.
package rangecache
