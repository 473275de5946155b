// Package txn commits changes of rows to the catalog. The catalog's log refuses a command whose keys should have been
// compared here; see catalog.Snapshot.CheckKeysCompared.
//
// A [Tx] is a list of commands and the snapshot after them. [Tx.Commit] makes all of them take effect at one index of
// the catalog, or none. It takes three steps:
//
//  1. If the table has a key, package keys compares the keys and writes the rows that move. The commands and the moves
//     become one catalog.Supersede. A load and an UPDATE need the comparison before they can write their receipts, so
//     they bring theirs along with [Tx.SetCompared].
//  2. If the table maps tests and units, its rows as they would be are checked for overlaps.
//  3. The command is proposed.
//
// No lock spans nodes. A command names the versions that it has read, and the catalog refuses it if they have changed.
// Commit repeats a comparison that it has made itself; a caller that brought one must repeat its own.
//
// Most transactions have one command, and [Committer.Propose] is the short form for those. Transactions also nest: each
// month of a rolling export is an ordinary load that commits into an outer Tx, and sees the months before it there.
//
// [Committer.With] gives a transaction its author's [Choices].
//
// [Tx.CommitDelivery] and [Tx.CommitChange] are Commit for a caller that must know the outcome even if the reply is
// lost.
package txn
