// Package window defines the SQL window functions and evaluates them over sorted rows.
//
// A Spec is a resolved function with its Frame. A Block describes whole, sorted partitions. Eval computes a Spec over a
// Block, on the caller's goroutine. Sorting, partitioning and memory accounting are up to the caller.
//
// Frame bounds move forward, except at the few rows where a calendar bound steps back: a month before 31 May 06:00 is
// earlier than a month before 30 May 18:00, and clock changes do the same to days. So most functions take linear time:
//
//   - Ranking, LAG, LEAD and the VALUE functions index rows directly.
//   - COUNT, and SUM and AVG of values that fit 64 bits, use prefix sums, or a sliding multiset for DISTINCT.
//   - Other aggregates with DISTINCT drop repeated values first, if frames only grow.
//   - MIN, MAX and ANY_VALUE use a monotonic queue.
//   - Percentiles and MODE sort a partition once, and take logarithmic time per row, unless frames are short.
//
// All others use accumulators: one running state if the frames of a large partition only grow or only shrink,
// else one state per frame, with a segment tree if frames are long. Additive states, such as STDDEV's, are built from
// those of neighbouring frames (chains.go). All methods are exact and give the same result.
//
// EXCLUDE splits a frame into up to three spans. Each moves in the same way, and their results are combined.
package window
