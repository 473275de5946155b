// Package upload stores resumable uploads until they are loaded. It is the state behind tus 1.0 on /v1/uploads.
//
// A Store offers Create, Append, Preview and Commit. Any offset that Append returns is durable. Commit is idempotent,
// and the file is loaded exactly once even if the process dies at any step. The tusd library is not used because it
// lacks checksums and expiration, and acknowledges without syncing.
//
// An upload is three files: ID.upload (length, metadata and commit), ID.data (the bytes) and ID.offset (how many are
// valid). Bytes past the offset are left over from a crash and get overwritten.
//
// Run removes expired uploads; loads run as jobs. A Store is safe for concurrent use. Appends to one upload are
// serialized, and a new one interrupts the previous one, whose client has probably disconnected.
package upload
