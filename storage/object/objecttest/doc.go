// Package objecttest provides a conformance suite for object stores ([Conform]), fault injection ([Faulty],
// [FaultyTransport]) and a real S3 server for tests ([Server]).
package objecttest
