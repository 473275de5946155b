// Package storedjson decodes the JSON that Assay itself has stored, such as the records and documents of the catalog.
//
// [Decode] tells an absent record from a damaged one. Many records restrict something, so a reader that took a damaged
// record for an absent one would lift the restriction, and a writer would replace the record with a part of it.
package storedjson
