package quantile

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// decimalState is the longState of 128-bit decimals, which also takes weights.
type decimalState struct{ *longState[decimal.Int128] }

// UpdateWeighted implements accum.Weighted. The few values beyond 64 bits are logged once for each of their rows.
func (q decimalState) UpdateWeighted(r *accum.Rows, args []*batch.Vector, weights []int64) error {
	q.invalidate()
	values := args[0].Flatten()
	r.Each(values, func(row int, g int32) {
		if narrow, fits := values.W[row].Int64(); fits {
			q.counts.addAll(g, []int64{narrow}, weights[row:])
			return
		}
		for left := int(weights[row]); left > 0; left -= batch.MaxRows {
			n := min(left, batch.MaxRows)
			logged := q.others.extend(n, nil, oneRun(n, g))
			for i := range logged {
				logged[i] = values.W[row]
			}
		}
	})
	return nil
}

// eachCounted visits part p of n of a group's counted values, each as often as it was counted.
func (q *state[T]) eachCounted(g int32, p, n int, visit func(T)) {
	counted := q.counts.group(g)
	if counted == nil {
		return
	}
	times := accum.SlicePart(counted.counts, p, n)
	for i, x := range accum.SlicePart(counted.values, p, n) {
		for range times[i] {
			visit(q.fromInt(x))
		}
	}
}

// selectMixed returns the values at the ranks k and k+1 among logged and counted values. It sorts logged.
func (q *state[T]) selectMixed(logged []T, counted groupCounts, k int) (lo, hi T) {
	slices.SortFunc(logged, q.codec.Compare)
	valueAt := func(rank int) T {
		countedBelow := 0
		for i, narrow := range counted.values {
			x := q.fromInt(narrow)
			loggedBelow, _ := slices.BinarySearchFunc(logged, x, q.codec.Compare)
			if rank < countedBelow+loggedBelow {
				break
			}
			countedBelow += int(counted.counts[i])
			if rank < countedBelow+loggedBelow {
				return x
			}
		}
		return logged[rank-countedBelow]
	}
	return valueAt(k), valueAt(min(k+1, len(logged)+counted.rows-1))
}
