package hunt

import (
	"math"
	"slices"
)

// column generates the cells of one column.
type column struct {
	columnType
	name     string
	distinct int  // an upper bound
	nullable bool // known for ordinary columns only
	sortKey  bool // of a timed table
	cell     func(row int) (value string, valid bool)
}

// regime is the distribution of a range of rows. The engine picks fast paths from the rows seen so far, so each
// boundary between regimes tests whether it can switch paths midway.
type regime struct {
	end         int
	values      domain
	ordinal     func(row uint64) uint64
	nullPercent uint64
}

// newColumn creates up to five regimes, each with a cardinality in [fewest, most].
func newColumn(r random, name string, t columnType, rows, fewest, most int) *column {
	ends := []int{rows}
	for range oneOf(r, 0, 1, 1, 2, 4) {
		ends = append(ends, r.IntN(rows))
	}
	slices.Sort(ends)

	c := &column{columnType: t, name: name}
	var regimes []regime
	for i, end := range ends {
		cardinality := r.magnitude(fewest, most)
		next := regime{
			end: end, values: t.domain(r), ordinal: ordinals(r, uint64(cardinality), rows),
			nullPercent: oneOf[uint64](r, 0, 0, 0, 0, 0, 0, 0, 1, 1, 20, 90, 100),
		}
		if i > 0 && r.percent(50) { // reuse values, to expose double counting
			next.values = regimes[r.IntN(i)].values
		}
		regimes = append(regimes, next)
		c.distinct += cardinality
	}

	salt := r.Uint64()
	c.cell = func(row int) (string, bool) {
		in := &regimes[slices.IndexFunc(regimes, func(g regime) bool { return row < g.end })]
		if mix(salt+uint64(row))%100 < in.nullPercent {
			return "", false
		}
		return in.values(in.ordinal(uint64(row))), true
	}
	return c
}

// ordinals chooses the order in which rows draw from n values.
func ordinals(r random, n uint64, rows int) func(row uint64) uint64 {
	salt, run := r.Uint64(), uint64(r.magnitude(2, 20_000))
	uniform := func(row uint64) uint64 { return mix(salt+row) % n }
	skewed := func(row uint64) uint64 {
		return uint64(float64(n) * math.Pow(float64(mix(salt+row)>>11)/(1<<53), 6))
	}
	cyclic := func(row uint64) uint64 { return row % n }
	ascending := func(row uint64) uint64 { return row * n / uint64(rows) }
	descending := func(row uint64) uint64 { return n - 1 - ascending(row) }
	runs := func(row uint64) uint64 { return uniform(row / run) }
	return oneOf(r, uniform, uniform, uniform, skewed, cyclic, ascending, descending, runs)
}
