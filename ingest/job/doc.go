// Package job tracks work that outlives a request, such as loads of resumable uploads, verification and compaction.
//
// A Registry starts and cancels jobs and reports their progress. Each job has a record file, so its state survives a
// restart. An interrupted job is resumed by its owner or marked as failed. Work must be durable and idempotent, because
// its outcome is recorded only afterwards. Records are local files rather than catalog entries: they belong to one
// node, and no query needs them. The Registry also shows the jobs of the whole cluster, which raft/pieces runs.
//
// Each running job has a goroutine, which Close waits for. Registry and Reporter are safe for concurrent use; Watcher
// is not.
package job
