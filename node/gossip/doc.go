// Package gossip tracks which nodes appear alive, and their addresses. This is only a hint: the catalog defines
// membership, certificates define identity, and gossip never decides placement, leadership or a query result.
//
// Gossip wraps hashicorp/memberlist and adds two things:
//
//   - Key rotation. Messages are always encrypted with gossip.key (package certs), which is reloaded every few
//     seconds. The first key encrypts and all keys decrypt, so rotation needs no restart.
//   - Partition healing. memberlist forgets a dead node after 30 seconds, so a longer partition would be permanent.
//     Gossip persists every node it has seen and retries seeds and missing members at least every 15 seconds.
//
// Any process with a gossip key is trusted: memberlist 0.6, the newest version compatible with our hashicorp/raft, does
// not bound the size of a decompressed message.
//
// By default a failure is detected in five to seven seconds, slightly more with dozens of nodes. A slow node has four
// seconds to respond, directly or through others, and a node that suspects its own health extends its timeouts.
//
// One goroutine runs the rejoin loop, in addition to memberlist's own. Gossip is safe for concurrent use.
package gossip
