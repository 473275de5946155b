// Package objecttest provides a conformance suite for object stores ([Conform]), fault injection ([Faulty],
// [FaultyTransport]) and S3 servers for tests ([Server], [Mock], [EachServer]).
package objecttest
