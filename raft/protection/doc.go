// Package protection keeps what protects patients in force while tables are created, dropped and renamed.
//
// [Prepare] provides what protected tables share. [Vacate] and [Inherit] pass a subject and its protection on to the
// next table of a name. [UseOf] says what a table does as a list of people. [RecordMixUp] remembers that a commit
// has merged no patients. [Originals], [CheckOpen] and [HasUnknownOrigin] judge a copy by its record of origin.
//
// Who may read what is decided in package access. DESIGN.md states the invariants about patients for all packages.
// The package has no state and no goroutines.
package protection
