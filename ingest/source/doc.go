// Package source decodes the body of an upload. It decompresses gzip and zstd within limits, hashes the decoded bytes,
// detects CSV, JSON Lines or Parquet, and transcodes UTF-16 and legacy code pages to UTF-8.
//
// Open returns the decoded bytes, whose SHA-256 identifies the delivery, and NewText transcodes them. Nothing is
// replaced silently: input that is invalid in the declared charset becomes invalid UTF-8, so its row is rejected with a
// position.
//
// Only ReadAhead starts a goroutine. A Reader is not safe for concurrent use.
package source
