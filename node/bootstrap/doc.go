// Package bootstrap elects the one node that creates a cluster when several start with --expect and empty disks.
//
// Each empty node polls the nodes that gossip shows. If one belongs to a cluster, it joins. Otherwise, once enough are
// up, the one with the lowest ID asks the others for their votes and needs all of them. A vote is durable, and is
// withdrawn only when its holder itself reports that it is empty and no candidate. No timeout frees it.
//
// Say n2, n3 and n4 elect n2, which creates the catalog and crashes. Then n1 starts. It sees three empty nodes and has
// the lowest ID, but n3 and n4 have voted, so all wait for n2. If n2 returns with its catalog, they join it. If it
// returns empty, they elect n1.
//
// Wiped nodes have forgotten their votes. [Config.CheckUnused] covers that case with outside evidence.
package bootstrap
