package drift

import (
	"math"
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/measure"
)

// The thresholds of the rule for medians.
const (
	minValues   = 5 // on each side
	minRatio    = 2
	clearRatio  = 4 // from here on, the quartile ranges may overlap, as those of a skewed test do
	minZ        = 4 // standard errors between the medians
	zOfQuartile = 0.6745
	medianError = 1.2533 // standard error of the median of normal values, relative to that of their mean

	// Fewer than fewValues can lie close together by chance, so their spread gets a margin: 0.3 for five, 0.1 for ten.
	unseenSpread = 2
	fewValues    = 20
)

// Change is a series that differs from the past.
type Change struct {
	Now, Before Series // their units differ if that is the change; otherwise the median has jumped
	Period      string // of Before
}

// NewUnit reports whether the change is about the unit.
func (c Change) NewUnit() bool { return c.Now.canonical() != c.Before.canonical() }

// SuggestsUnit reports whether a median has jumped as under another unit. Among few values or patients, one very ill
// patient can move a median, so the jump must then be larger, unless the test hardly varies.
func (c Change) SuggestsUnit(fewPatients bool) bool {
	const ofManyUnits, ofNarrowTest, narrowSpread = 6, 3.5, 0.15
	ratio, apart := compareMedians(c.Before, c.Now)
	if !fewPatients && min(c.Before.Count, c.Now.Count) >= fewValues {
		return apart || ratio >= ofManyUnits
	}
	isNarrow := max(c.Before.spread(), c.Now.spread()) < narrowSpread
	return apart && (ratio >= ofManyUnits || ratio >= ofNarrowTest && isNarrow)
}

// canonical gives the two spellings of the liter one key.
func (k Key) canonical() Key {
	if strings.Contains(k.Unit, "l") && !strings.HasSuffix(k.Unit, "L") {
		k.Unit = measure.WithCapitalLiter(k.Unit)
	}
	return k
}

// Judge compares a delivery with other periods of its source.
type Judge struct {
	cases   []pending
	hasPast bool            // some period has been compared
	open    map[string]bool // nil until OpenTests is called for the next period
}

// pending is what has been learned about one series.
type pending struct {
	Series

	otherUnit *Change // the test's main unit in the nearest period that has the test
	testKnown bool
	unitKnown bool
	compared  bool
	jump      *Change
	spreads   []float64 // in the periods beyond that of the jump
}

// NewJudge returns a Judge for a delivery.
func NewJudge(now *Summary) *Judge {
	j := &Judge{cases: make([]pending, 0, len(now.Series))}
	for _, s := range now.Series {
		j.cases = append(j.cases, pending{Series: s})
	}
	return j
}

// Settled reports whether no further period could matter.
func (j *Judge) Settled() bool {
	return !slices.ContainsFunc(j.cases, func(c pending) bool { return !c.settled() })
}

// A unit need only have occurred at all: it was approved then, and may be that of a rarely used analyzer.
func (c *pending) settled() bool {
	if c.jump != nil {
		return min(c.Count, c.jump.Before.Count) >= fewValues
	}
	return c.unitKnown && (c.compared || c.Count < minValues)
}

// OpenTests returns the tests for which a further period could matter. After the nearest, only rare ones are left.
func (j *Judge) OpenTests() map[string]bool {
	if j.open == nil {
		j.open = map[string]bool{}
		for i := range j.cases {
			if c := &j.cases[i]; !c.settled() {
				j.open[c.Test] = true
			}
		}
	}
	return j.open
}

// Compare takes the deliveries of the next period. Call it for the nearest period first.
func (j *Judge) Compare(period string, deliveries []*Summary) {
	open := j.OpenTests()
	j.open = nil
	byKey, byTest := make(map[Key]Series, len(open)), make(map[string]Series, len(open)) // the largest of each
	for _, d := range deliveries {
		j.hasPast = true
		for _, s := range d.Series {
			if !open[s.Test] {
				continue
			}
			if key := s.canonical(); s.Count > byKey[key].Count {
				byKey[key] = s
			}
			if s.Count > byTest[s.Test].Count {
				byTest[s.Test] = s
			}
		}
	}

	for i := range j.cases {
		c := &j.cases[i]
		if c.settled() {
			continue
		}
		usual, hasTest := byTest[c.Test]
		if !hasTest {
			continue
		}

		c.testKnown = true
		before, hasUnit := byKey[c.canonical()]
		switch {
		case c.jump != nil:
			if before.Quartiles[1] != 0 {
				c.spreads = append(c.spreads, before.spread())
			}
		case hasUnit:
			c.unitKnown, c.otherUnit = true, nil
			c.compared = min(c.Count, before.Count) >= minValues
			if c.compared && jumped(before, c.Series, 0) {
				c.jump = &Change{Now: c.Series, Before: before, Period: period}
			}
		case !c.unitKnown && c.otherUnit == nil:
			c.otherUnit = &Change{Now: c.Series, Before: usual, Period: period}
		}
	}
}

// Changes returns the new units, and then the medians that jumped.
func (j *Judge) Changes() []Change {
	var units, jumps []Change
	for _, c := range j.cases {
		if c.otherUnit != nil {
			units = append(units, *c.otherUnit)
		} else if c.jump != nil && jumped(c.jump.Before, c.Series, c.usualSpread()) {
			jumps = append(jumps, *c.jump)
		}
	}
	return append(units, jumps...)
}

// NewTests returns, in order, the tests that none of the other periods has, if there were any periods.
func (j *Judge) NewTests() (tests []string) {
	for _, c := range j.cases {
		if j.hasPast && !c.testKnown {
			tests = append(tests, c.Test)
		}
	}
	return slices.Compact(tests)
}

// usualSpread is the median of the spreads, or 0.
func (c *pending) usualSpread() float64 {
	if len(c.spreads) == 0 {
		return 0
	}
	return slices.Sorted(slices.Values(c.spreads))[len(c.spreads)/2]
}

// jumped reports whether the median has at least halved or doubled, and neither chance nor another mix of patients is a
// likely cause. A change of unit multiplies, so all of it is worked out on logarithms.
func jumped(before, now Series, usualSpread float64) bool {
	ratio, apart := compareMedians(before, now)
	if ratio < minRatio || ratio < clearRatio && !apart {
		return false
	}

	n, m := float64(min(before.Count, maxSample/2)), float64(min(now.Count, maxSample/2))
	was, is := before.spread(), now.spread()
	if fewest := min(n, m); fewest < fewValues {
		// Neither chance nor a factor changes the true spread, so the widest estimate serves for both sides.
		was = max(was, is, usualSpread) + unseenSpread*(1/fewest-1.0/fewValues)
		is = was
	}
	return math.Log(ratio) >= minZ*medianError*math.Sqrt(was*was/n+is*is/m)
}

// compareMedians returns the larger median divided by the smaller, and whether the quartile ranges lie apart. The ratio
// is 0 if a median is zero or has changed its sign, which no factor explains.
func compareMedians(before, now Series) (ratio float64, apart bool) {
	a, b := before.Quartiles, now.Quartiles
	ratio = float64(b[1]) / float64(a[1])
	if !(ratio > 0) || math.IsInf(ratio, 0) {
		return 0, false
	}
	return max(ratio, 1/ratio), a[2] < b[0] || b[2] < a[0]
}

// spread estimates the standard deviation of the logarithms. The median must not be 0.
func (s Series) spread() float64 {
	var spread, sides float64
	for _, q := range []float32{s.Quartiles[0], s.Quartiles[2]} {
		if ratio := float64(q) / float64(s.Quartiles[1]); ratio > 0 {
			spread, sides = spread+math.Abs(math.Log(ratio)), sides+1
		}
	}
	return spread / sides / zOfQuartile
}
