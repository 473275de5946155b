// Package optout manages the platform's opt-out list by patients, where the table opt_outs has entries.
//
// A patient can have several entries: one that was recorded twice, those that were carried over to other numbers, and
// those that are hidden for their spelling. [List.Search] shows each number once, [List.Record] adds none twice, and
// [List.Withdraw] removes them all and then checks whether readers see the patient again.
//
// Everything is read and changed by statements with the caller's rights, so the audit log has it. The package has no
// state and no goroutines.
//
// Test it with: make test PKG=./node
package optout
