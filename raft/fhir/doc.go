// Package fhir says when two FHIR references mean one patient. It has no state and no goroutines.
//
// [Parse] splits a literal reference into its server, its patient and its version (FHIR R4, References). The version
// never tells patients apart. The server does, unless it is the one to which the source's relative references lead. The
// record of a source names that server, and [Servers] reads it. The [Record] also names the system of the identifiers
// that stand for patients without a reference.
//
// Package ingest/respell chooses the spelling that a load stores. Opt-outs and erasures use [Servers.Spellings], so
// that they hold for that spelling too.
package fhir
