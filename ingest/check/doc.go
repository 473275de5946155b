// Package check compares a converted file with what its source has sent before, to catch a file that is well formed but
// wrong: half a month, another unit, patient numbers that have lost their zeros.
//
// A load describes its file as a [File], and calls [File.Compare] and [File.WarnOfLosses]. Each finding, a breach, goes
// on the receipt. The table's [Checks] set the thresholds, and say whether a breach only warns or holds the delivery
// for a steward's approval.
//
//	past.go, rehearsed.go    find the periods to compare with
//	columns.go               the number of rows, and each column's NULLs, codes and range
//	scale.go                 the size of a column's values
//	roles.go, cells.go       rows that contradict the roles of their columns, from a source's first file on
//	shape.go, days.go        identifiers that a program has respelled; a month that ends early
//	exchanged.go, pairs.go   patients under the heading of the tests
//	missing.go               rows without a patient, a test or a time
//	approvals.go, share.go   findings that a steward has approved before, and in how many rows
//	tests.go                 each laboratory test's unit and median, with package drift
//	new_tests.go             whether a new code is a further test, or a known one that was renamed
//	losses.go                what the file lacks of the deliveries that it replaces
//	usual.go, identifiers.go differences that are normal, and therefore no breach
//
// The past comes from receipts, and only rarely from rows. No check fails a load: if the past cannot be read, the
// receipt says so. The package writes nothing and checks no rights.
package check
