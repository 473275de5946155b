// Package logstore stores the Raft log, term and vote in a bbolt file, without trusting bbolt or the disk.
//
// [Store] checksums everything it writes and validates the whole file in [Open], so corruption is an error that names
// the file and never a crash or a silent rollback. [TimeoutStore] turns a stalled disk into an error.
//
// Both are safe for concurrent use. TimeoutStore runs each operation on its own goroutine, which may outlive the call.
package logstore
