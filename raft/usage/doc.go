// Package usage counts what statements read, by user and day, and enforces budgets on it. Start with [Ledger.Reserve].
//
// Each node writes catalog records of its own, so writers never conflict:
//
//	head/n1                             "812 7QX…": how many commands the ledger has counted, and a nonce of the last
//	day/user:4f…/2025-03-01/n1/9c…      {"user":"ada","roles":"analyst","queries":17,"scanned":52000}
//
// Once a day is over, the nodes add their rows to a shared one; see merge.go.
//
// A reservation raises the node's counter, waits for the commit, and then sums the counters of all nodes. Of two
// concurrent reservations the later one sees the earlier, so together they cannot exceed a budget. A node that dies
// leaves its reservations standing: a crash overcharges, but never overspends.
//
// Concurrent reservations and refunds share their command, also with audit entries; see package groupcommit.
//
// A Ledger is safe for concurrent use, and runs one goroutine. A nil *Ledger counts and refuses nothing.
package usage
