// Package grouping implements hash aggregation (GROUP BY). New returns its workers.
//
// An aggTable pairs a groupkey.Table, which maps keys to group IDs, with one accumulator per aggregate call. An
// aggregation runs in three phases:
//
//  1. One goroutine per input worker feeds a sink. With few groups, the sink updates its own table. With many, it
//     appends to a rowLog, which is flushed into cache-sized tables that all sinks share. Below ORDER BY keys LIMIT n,
//     it drops the rows of later groups instead (firstGroups).
//  2. The tables are merged: into one if they are small, otherwise partition by partition (radixMerge).
//  3. Workers claim finished tables and emit the groups that survive the Demand from above. Groups that have too
//     few rows to survive are not even built (rareGroups).
//
// Logged rows whose groups would not fit wait on disk (log_spill.go).
//
// A table that exceeds the memory grant is written to 32 to 2,048 partitions by key hash (spill_write.go). One that is
// still too large is repartitioned (spill_read.go) until it has at most eight groups. Those are finished one aggregate
// at a time: DISTINCT, MODE and HISTOGRAM by value hash, and percentiles in several passes (spill_large.go).
package grouping
