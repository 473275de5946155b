// Package repair keeps every segment and side file on the members that the placement rule assigns it to.
//
// Each node runs one [Repair]. It reconciles the catalog with the local files and records the differences in the
// replica index. Missing replicas are fetched from peers or the mirror; surplus replicas are evicted once their holders
// confirm them. Nodes exchange their indexes as peer reports, which feed query routing ([View]) and drain progress.
// [Repair.Send] replicates a load's files before it commits. As a storage.Fetcher, Repair also restores files that a
// reader finds missing or damaged.
//
// Register [Repair.Handlers] on the peer port. [Repair.Run] runs the background loops, a pool of fetchers and one
// poller per peer. All other methods are safe for concurrent use, before and during Run.
package repair
