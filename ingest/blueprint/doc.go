// Package blueprint proposes a table from one sample file: its types, and which columns hold the patient, the key and
// the parts of a result.
//
// The console and the command line both show the [Blueprint] that [Propose] returns, let a steward change it, and send
// it to the server, which creates the table with its settings. A load asks the same judge about a header that is new to
// an existing table, with [Fitting.Fit]. The package has no state and no goroutines.
package blueprint
