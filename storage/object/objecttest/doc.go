// Package objecttest provides a conformance suite for object stores ([Conform]), fault injection ([Faulty],
// [FaultyTransport]) and S3 servers for tests ([Server], [Mock], [EachServer]). A [Bucket] has the latency and the
// limits of a real one, and counts its traffic.
package objecttest
