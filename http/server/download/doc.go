// Package download serves query results as files with a length, an ETag and byte ranges. Start with [Cache.Serve].
//
// A Parquet reader asks for the length, then the footer, then some columns. All answers must come from the same bytes,
// but a second run of the query may order its rows differently, so the file is kept for a few minutes:
//
//	HEAD                 run the query, keep the file
//	GET bytes=9000-9999  same file
//	                     (a load changes what the query reads, or a permission is revoked)
//	GET bytes=4-8999     run the query again; 206 if the bytes are the same, else 412
//
// A Cache is safe for concurrent use. Timers delete its idle files.
//
// A [Spool] holds a response that is sent once, but needs a length.
package download
