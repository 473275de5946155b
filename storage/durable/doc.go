// Package durable stores small records, one per file, atomically, durably and with a checksum. It is for node-local
// state that does not belong in the catalog: jobs, uploads in progress and inbox history.
//
// A record file is the line "assay KIND VERSION CHECKSUM" followed by the body. The checksum is the hexadecimal XXH3-64
// of the body, seeded with the hash of the first three words. The functions are safe for concurrent use, but callers
// must serialize writes to the same path.
package durable
