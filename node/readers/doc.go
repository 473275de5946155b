// Package readers says who could read patients' rows during some time in the past.
//
// The audit log has every version of every rule. [Survey.During] replays them into a catalog that is never committed,
// and asks package access what each user saw of each table. So its answer follows from the code that enforces the
// rules, and not from a second reading of them. The package has no state and no goroutines.
//
// Test it with: make test PKG=./node
package readers
