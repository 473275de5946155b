// Package word knows the words of laboratories' column headings, in several languages.
//
// [Parse] turns a heading into the [Concepts] that it speaks of. Package ingest/meaning weighs those against a file's
// cells. The access rules have only a table's definition, and ask [PersonalColumns] and the methods of [Heading].
//
// The package has no state and no goroutines.
package word
