// Package profile keeps a source's record: how one hospital writes its files for one table.
//
// The record has three parts, which differ in who writes them:
//
//	mapping.go, wide.go   a steward's [Mapping] of headings to columns, with default options
//	remembered.go         the [Reading] (reading.go) under which a file with one header has loaded
//	record.go, keep.go    the habits that the source's files have declared or proved, such as a time zone
//
// The first two are documents in the catalog. The habits travel in the receipts, so they are committed and reverted
// with the rows; a document holds only a person's edit (edit.go), and a copy for a source without a live file.
//
// [Records] reads and writes all three. A load calls [Records.Recall] before it opens its file, reads the file with the
// help of that [Memory], and puts [Memory.NextRecord] on its receipt. Callers check the rights.
package profile
