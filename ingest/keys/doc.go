// Package keys makes one version of each result count, in a table with a primary key.
//
// A key holds within one source. Suppose January's file has result 17 with the value 5.0, and February's file has
// result 17 again with 5.5. When February is loaded:
//
//  1. Package supersede compares February's keys with the keys of the source's live deliveries, as far as the table's
//     reach in periods. The later period ranks higher, and within a period the later load. So February's row counts,
//     and January's row must move.
//  2. February's rows are written as a new delivery ([FileComparison.WriteRows]).
//  3. Segments are immutable, so January gets a new version, with a new ID ([FileComparison.WriteMoves]). Only the
//     segment with result 17 is patched, and the version shares the others. The old row goes to a shelf: a hidden
//     partition of the same delivery, which no query reads; see schema.Shelf. Such a change of shelves is a move.
//  4. Package txn commits February and January's new version with one catalog.Supersede command, so no query sees both
//     rows or neither. The command names the version of the source that was compared. If another commit has changed
//     the source meanwhile, the catalog refuses it ([IsOvertaken]), and the load starts again at step 1.
//
// Nothing is deleted: reverting February compares again, and moves January's row back from its shelf.
//
// A [Comparer] has an entry for each way in which the rows of a table change. Each leads to an [Outcome] per source:
//
//	file.go       a file arrives, whose rows are still in a spool
//	statement.go  an UPDATE or DELETE has patched segments, and leaves tombstones
//	commands.go   anything else that the catalog can preview: INSERT, revert, approval, UNDO, retype, a new key
//
// A tombstone is a shelved copy of a deleted or updated row. It keeps a later file that merely repeats the row from
// undoing the statement; see deletions.go. The package writes files through package write, and commits nothing.
package keys
