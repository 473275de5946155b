// Package admin reports cluster health and changes membership, from any node.
//
// Each node has one [Admin]. It serves the node's [Report] on the peer port and builds a [Cluster] from the catalog and
// the reports of all members. It is safe for concurrent use, and no goroutine outlives a call.
//
// # Health
//
// Status is collected on demand, with a timeout of 3 s per member, so it is never stale and any node can serve it. The
// diagnosis (health.go) is a pure function. Each [Problem] comes with advice, and the worst one becomes the summary.
// Conditions that resolve themselves (replicas in transit) or are informational (mixed versions during an upgrade) do
// not make the cluster unhealthy; otherwise a rolling restart could not wait for health.
//
// # Removing a node
//
// A node is removed only if a majority of the remaining voters is reachable and other nodes have all its files. Force
// relaxes the second check to accept a copy in the mirror. It never relaxes the first, because a cluster without a
// quorum cannot commit the change that would repair it.
package admin
