package kernel

import "math"

// powStep is one row of the tables of Pow.
type powStep struct {
	inverse float64 // of a number from 0.75 to 1.5
	log     pair    // -log(inverse); hi has no more places than ln2Hi
	root    pair    // 2^(row/powSteps)
}

var powTable = func() (table [powSteps]powStep) {
	for i := range table {
		s := &table[i]
		s.inverse = 1 / math.Float64frombits(powStart+uint64(i)<<stepBits)
		log := seriesLog(s.inverse)
		short := math.Round(log.hi*0x1p42) * 0x1p-42
		s.log = pair{-short, short - log.hi - log.lo}
		s.root = seriesExp(sumOf(ln2Hi, ln2Lo).times(pair{hi: float64(i) / powSteps}))
	}
	return table
}()

// seriesLog returns log(x) for x from 2/3 to 4/3.
func seriesLog(x float64) (sum pair) {
	power := pair{hi: -1}
	for n := 1.0; n < 60; n++ {
		power = power.times(pair{hi: 1 - x})
		sum = sum.plus(power.over(pair{hi: n}))
	}
	return sum
}

// seriesExp returns e^x for x from 0 to 1.
func seriesExp(x pair) pair {
	sum, term := pair{hi: 1}, pair{hi: 1}
	for n := 1.0; n < 28; n++ {
		term = term.times(x).over(pair{hi: n})
		sum = sum.plus(term)
	}
	return sum
}

// plus adds a smaller number.
func (a pair) plus(b pair) pair {
	s := sumOf(a.hi, b.hi)
	return sumOf(s.hi, s.lo+a.lo+b.lo)
}

func (a pair) times(b pair) pair {
	hi := float64(a.hi * b.hi)
	return sumOf(hi, math.FMA(a.lo, b.hi, math.FMA(a.hi, b.lo, math.FMA(a.hi, b.hi, -hi))))
}

func (a pair) over(b pair) pair {
	hi := a.hi / b.hi
	return sumOf(hi, math.FMA(-hi, b.lo, math.FMA(-hi, b.hi, a.hi)+a.lo)/b.hi)
}
