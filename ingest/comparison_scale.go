package ingest

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/assaydb/assay/storage/schema"
)

// The ends of a range belong to a few patients, and 0 is the same in every unit. The bulk of the values tells more.

const (
	scaleCheck     = "scale"
	minScaleValues = 20
	minScaleSteps  = 5 // a factor of 5.7
)

// Scale is the size of a column's median and upper quartile, in steps of √2. That is too coarse to tell of a cell.
type Scale [2]int

// scales returns the Scale of each column with enough fractions. Integers are mostly codes and numbers of things.
func (s *valueSample) scales(r *Receipt) (all map[string]Scale) {
	if s.offered < r.Accepted { // other nodes have converted the rest, which in a sorted file is of other tests
		return nil
	}
	for i, c := range r.Columns {
		values := slices.DeleteFunc(s.of(i), func(x float64) bool { return x <= 0 || math.IsInf(x, 0) })
		if len(values) < minScaleValues || c.Type.Kind != schema.Double && c.Type.Scale == 0 {
			continue
		}
		slices.Sort(values)
		steps := func(x float64) int { return int(math.Round(2 * math.Log2(x))) }
		if all == nil {
			all = map[string]Scale{}
		}
		all[c.Name] = Scale{steps(values[len(values)/2]), steps(values[3*len(values)/4])}
	}
	return all
}

func (r *Receipt) scaleOf(column string) (s Scale, known bool) {
	if r.Record != nil {
		s, known = r.Record.Scales[column]
	}
	return s, known
}

// shift returns by how many steps a column has moved since the last period that has its Scale, or 0 if that is few.
func (c *comparer) shift(column string) int {
	now, known := c.now.scaleOf(column)
	if !known || column == c.measure.Value { // each of its tests has checks of its own
		return 0
	}
	before, known := c.before.scaleOf(column)
	if !known && c.before.Accepted < sporadicRows {
		for r := range c.older {
			if before, known = r.scaleOf(column); known {
				break
			}
		}
	}

	median, upper := now[0]-before[0], now[1]-before[1]
	if !known || min(median, upper) < minScaleSteps && max(median, upper) > -minScaleSteps {
		return 0
	}
	return (median + upper) / 2
}

func describeShift(column string, steps int) Difference {
	factor := strconv.FormatFloat(math.Exp2(math.Abs(float64(steps))/2), 'f', 0, 64)
	d, how := Difference{Check: scaleCheck, Column: column, Before: "1", Now: factor}, "larger"
	if steps < 0 {
		d.Before, d.Now, how = d.Now, d.Before, "smaller"
	}
	d.Text = fmt.Sprintf("most values of column %q are roughly %s times %s than before; check their unit",
		column, factor, how)
	return d
}
