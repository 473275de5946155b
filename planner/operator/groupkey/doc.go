// Package groupkey maps GROUP BY keys to consecutive group IDs. For the keys HB, NA, HB, NULL, Table.Intern yields 0,
// 1, 0, 2. Accumulators index their state by these IDs, and Table.Emit turns them back into columns.
//
// Keys creates the tables of one aggregation. There are three:
//
//   - hashedTable takes any keys, as rows of words (RowLayout). It is the general way, and holds the partitions of
//     aggregations with many groups.
//   - codedTable packs a small code per column into one word, which is often an array index. Every aggregation starts
//     with it, and moves to a hashedTable if the codes outgrow the word.
//   - denseTable holds a partition of a DenseRange: one integer or numbered identifier, used as an array index.
//
// Keys move between tables of different kinds as columns (Keys.Absorb), and hash alike in all of them (Keys.Hashes).
//
// The package starts no goroutines.
package groupkey
