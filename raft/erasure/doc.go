// Package erasure keeps the records of erasures in the catalog. It runs no goroutines.
//
// A [List] holds keyed hashes of the erased identifiers, and says whether a cell or a text names one. A [Job] is one
// request with its [Report]. Jobs are numbered, and [Cleared] is the last one whose people are out of every table.
// A restore takes the newest list and jobs but not that number, so it knows which erasures it must repeat. A [Link]
// leads from an erased number to the patient's other numbers.
//
// node/erase runs the jobs, and ingest/exclude applies a List to rows and rejected lines.
package erasure
