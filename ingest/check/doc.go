// Package check looks for the findings of package finding in a converted file that is well formed but wrong: half a
// month, another unit, patient numbers that have lost their zeros.
//
// A load describes its file as a [File], and calls its methods. Each finding goes on the receipt, and holds the
// delivery for a steward. A steward can add the [Checks] of whole columns.
//
//	past.go, rehearsed.go    find the periods to compare with
//	size.go, twice.go        an empty, half or doubled month
//	roles.go, cells.go       rows that contradict the roles of their columns, from a source's first file on
//	shape.go, days.go        identifiers that a program has respelled; a month that ends early
//	exchanged.go, pairs.go   patients under another column's heading
//	missing.go               rows without a patient, a test or a time
//	tests.go, new_tests.go   each test's unit and median, with package drift; a known test under another code
//	losses.go                what the file lacks of the deliveries that it replaces
//	checks.go, declared.go   the checks that a steward has declared
//	approvals.go, share.go   findings that a steward has approved before, and in how many rows
//
// The past comes from receipts, and only rarely from rows. No check fails a load: if the past cannot be read, the
// receipt says so. The package writes nothing and checks no rights.
package check
