// Package consensus replicates the catalog with hashicorp/raft. A standalone node is a cluster with one voter.
//
// Start with [Open], [Config] and [Log]. [Log.Propose] replicates and applies a command, [Log.Snapshot] reads the local
// catalog, [Log.Barrier] makes that read linearizable, and [Log.Applied] streams commands for log shipping.
//
// With a [Network], any node accepts requests and relays them through Config.Forward to the leader's [Log.Serve].
// [Log.Join] and [Log.Remove] change the membership; the leader chooses the voters. [Log.RaiseLevel] raises the format
// level, which shuts out older releases.
//
// In addition to Raft's goroutines, a clustered node runs the leader loop, the disk watchdog, a filter for incoming
// RPCs and short-lived commit notifiers. Log is safe for concurrent use, and [Log.Close] stops them all.
package consensus
