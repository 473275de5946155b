// Package groupkey maps GROUP BY keys to consecutive group IDs. For the keys HB, NA, HB, NULL, Table.Intern yields 0,
// 1, 0, 2. Accumulators index their state by these IDs, and Table.Emit turns them back into columns.
//
// A Table stores keys in one of five representations. NewTable takes batches, and uses the first three:
//
//   - single: one column, interned as it is.
//   - packed: several columns, each mapped to small codes (codeSpace) that are packed into 120 bits.
//   - encoded: byte strings, the fallback once the codes outgrow that.
//
// NewRowTable takes one partition of rows that a RowPacker has converted to a RowLayout:
//
//   - rows: the leading words of each row, interned as a tuple.
//   - dense: one integer or identifier within a DenseRange, used as an array index.
//
// Narrow single and packed keys also get a directIndex, which avoids hashing. A key hashes the same in every
// representation, so all workers and spill files partition alike.
//
// The package starts no goroutines.
package groupkey
