package datagen

import (
	"io"
	"time"
)

// The yardsticks of a LongTail are hospitals of fixed sizes, so that the cost of their deliveries can be compared.
const (
	Yardsticks = 2 // deliver before all others, and as many of the same sizes deliver last

	largeYardstickResults, smallYardstickResults = 10_000, 100 // in a month
)

// TailShape describes a LongTail.
type TailShape struct {
	Hospitals int // including the early yardsticks, which they must outnumber
	Months    int // that each hospital delivers; a yardstick delivers a year

	EqualSizes   bool // instead of Zipf's law
	NoYardsticks bool
}

// LongTail is Laboratories for many hospitals, of which a few are large and most are small.
type LongTail struct {
	Laboratories
	Months int

	hasYardsticks bool
}

// NewLongTail divides about so many results among the hospitals. Apart from the yardsticks, their sizes follow Zipf's
// law with an offset of ten: the largest of 2,000 is 200 times the smallest, while a handful are nearly equal.
func NewLongTail(results int64, shape TailShape, seed uint64) LongTail {
	// Hospitals 0 and 1 are the early yardsticks, and 2 and 3 the late ones. Each pair thus has the same codes and
	// units. In a small data set, the large one shrinks to a tenth of the results.
	var large, small int64
	others := shape.Hospitals
	if !shape.NoYardsticks {
		large = min(largeYardstickResults*HistoryMonths, results/10)
		small = min(smallYardstickResults*HistoryMonths, large/10)
		others -= Yardsticks
	}
	yearly := []int64{large, small, large, small}

	weight := func(rank int) float64 {
		if shape.EqualSizes {
			return 1
		}
		return 1 / float64(rank+10)
	}
	total := 0.0
	for rank := range others {
		total += weight(rank)
	}
	othersYearly := float64(results-large-small) * HistoryMonths / float64(shape.Months)
	for rank := range others {
		yearly = append(yearly, int64(othersYearly*weight(rank)/total))
	}
	labs := Laboratories{Results: results, Seed: seed, Sources: len(yearly), yearly: yearly}
	return LongTail{labs, shape.Months, !shape.NoYardsticks}
}

// WriteVisible writes the rows of some deliveries that an analyst sees after the last month, as one file with the
// columns of Delivery.KeyedPath.
func (l LongTail) WriteVisible(w io.Writer, deliveries []Delivery) error {
	return l.write(w, true, deliveries, func(d Delivery, s labSample) bool {
		months := l.Months
		if d.Hospital < 2*Yardsticks {
			months = HistoryMonths
		}
		return s.isLive(d, months) && !s.hasOptedOut()
	})
}

// Early returns the year of each yardstick that delivers first.
func (l LongTail) Early() [][]Delivery { return l.yardstickYears(0) }

// Late is Early for the yardsticks that deliver last, in the same order of sizes.
func (l LongTail) Late() [][]Delivery { return l.yardstickYears(Yardsticks) }

func (l LongTail) yardstickYears(firstHospital int) [][]Delivery {
	if !l.hasYardsticks {
		return nil
	}
	years := make([][]Delivery, Yardsticks)
	for i := range years {
		for month := range HistoryMonths {
			years[i] = append(years[i], l.delivery(firstHospital+i, month))
		}
	}
	return years
}

// Month returns the deliveries of all hospitals but the yardsticks.
func (l LongTail) Month(month int) (all []Delivery) {
	for hospital := 2 * Yardsticks; hospital < l.Hospitals(); hospital++ {
		all = append(all, l.delivery(hospital, month))
	}
	return all
}

// delivery moves a long history back, so that it ends by 2025. Samples from the future would get warnings.
func (l LongTail) delivery(hospital, month int) Delivery {
	return Delivery{hospital, month, max(0, (l.Months-1)/12-1)}
}

// LastMonth returns the beginning of the last of so many months of a LongTail.
func LastMonth(months int) time.Time { return LongTail{Months: months}.delivery(0, months-1).Start() }

// MonthlyResults returns the size for which a hospital's files are drawn.
func (l LongTail) MonthlyResults(hospital int) int64 { return l.yearly[hospital] / HistoryMonths }

// Test is a test of Laboratories as the standard view shows it.
type Test struct {
	Code, Unit string
	Common     bool // it has 5 to 8% of the results; a rare one has about 0.05%
}

// TestsOfAnalysts returns 32 different tests. Every fourth is common, beginning with the first.
func TestsOfAnalysts() (tests []Test) {
	const commonPanels, rarePerCommon = 3, 3
	tail, rarePanel := tailAnalytes(), 12
	for _, panel := range analytePanels[:commonPanels] {
		for _, common := range panel.tests {
			tests = append(tests, Test{common.code, common.units[0], true})
			for range rarePerCommon {
				rare := tail[rarePanel*tailPanelTests]
				tests = append(tests, Test{rare.code, rare.units[0], false})
				rarePanel++
			}
		}
	}
	return tests
}
