// Package liveness detects hung and partitioned peers in about a second, where gossip takes three to seven.
//
// A [Detector] pings a peer only while something waits for it, so an idle cluster sends nothing. Its verdicts are local
// and expire within seconds. They reroute queries and refuse loads, but never change membership or drop data.
package liveness
