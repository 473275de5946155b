package grouping

import "math"

// growth follows how fast the rows of a table create groups, to predict how many there will be.
//
// If keys are drawn evenly from k values, the share of rows with a new key falls by e every k rows. Two measurements of
// that share give k, and the groups still to come are the share times k. The latest measurements are used, because
// skewed keys repeat their most frequent values at first and then go on to bring rare ones.
type growth struct {
	rows int // seen so far

	markRows, markGroups int     // at the end of the last measurement
	share, middle        float64 // of rows with a new key during it, and the row at its middle
	decay                float64 // the share falls by e in 1/decay rows
}

// minMeasuredRows keeps the noise of a measurement at a few percent.
const minMeasuredRows = 4096

// add records that rows more have brought the table to the given number of groups.
func (g *growth) add(rows, groups int) {
	g.rows += rows
	n := g.rows - g.markRows
	if n < max(minMeasuredRows, g.markRows/4) {
		return
	}
	if g.markRows == 0 {
		g.share = 1 // the first row's key is new
	}

	share, middle := float64(groups-g.markGroups)/float64(n), float64(g.markRows)+float64(n)/2
	if g.decay = 0; 0 < share && share < g.share {
		g.decay = math.Log(g.share/share) / (middle - g.middle)
	}
	g.markRows, g.markGroups, g.share, g.middle = g.rows, groups, share, middle
}

// groupsAfter predicts the number of groups once the table has seen the given number of rows.
func (g *growth) groupsAfter(rows float64) float64 {
	ahead := max(rows-float64(g.markRows), 0)
	if g.decay == 0 {
		return float64(g.markGroups) + g.share*ahead
	}
	share := g.share * math.Exp(-g.decay*(float64(g.markRows)-g.middle))
	return float64(g.markGroups) - share*math.Expm1(-g.decay*ahead)/g.decay
}
