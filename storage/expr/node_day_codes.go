package expr

import (
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// dayCodes memoizes a function of the day as dictionary codes, so that a row costs one division and one lookup. For
// MONTH(t) with from = 2025-01-30, table is [0 0 1 1 ...] over the dictionary [1 2].
type dayCodes struct {
	add   func(day int64) int32 // computes a day's code, adding an entry for a new result
	from  int64                 // the day of table[0]
	table []int32               // code by day, -1 if not computed yet
	codes []int32
}

// maxCachedDays bounds the table. Days outside it are computed on every use.
const maxCachedDays = 1 << 16

// daySlack is the minimum growth of the table, in days.
const daySlack = 64

// daysAhead is the number of days computed at once when a day follows a known one. In a table in time order, nearly
// every batch would otherwise bring a new day, and with it a second pass and a new dictionary.
const daysAhead = 32

// encode gives the codes of all rows of x, wall clocks or days; rows that are NULL or not listed may have any code.
func (d *dayCodes) encode(x []int64, clock bool, valid []byte, rows []int32) []int32 {
	d.codes = resize(d.codes, len(x))
	unit := int64(1)
	if clock {
		unit = kernel.Day
	}
	if !kernel.DayCodes(d.codes, x, d.from, unit == kernel.Day, d.table) {
		return d.codes
	}

	wanted := func(i int) bool { return valid == nil || valid[i] != 0 }
	if rows == nil {
		for i, c := range d.codes {
			if c < 0 && wanted(i) {
				d.codes[i] = d.code(dayIn(x[i], unit))
			}
		}
	}

	for _, r := range rows {
		if d.codes[r] < 0 && wanted(int(r)) {
			d.codes[r] = d.code(dayIn(x[r], unit))
		}
	}

	for i, c := range d.codes {
		d.codes[i] = max(c, 0)
	}
	return d.codes
}

func dayIn(x, unit int64) int64 {
	if unit == 1 {
		return x
	}
	return schema.DayOf(x)
}

func (d *dayCodes) code(day int64) int32 {
	if !d.cover(day) {
		return d.add(day)
	}
	at := int(day - d.from)
	if d.table[at] >= 0 {
		return d.table[at]
	}

	end := at + 1
	if at > 0 && d.table[at-1] >= 0 {
		end = min(at+daysAhead, len(d.table))
	}
	for i := at; i < end && d.table[i] < 0; i++ {
		d.table[i] = d.add(d.from + int64(i))
	}
	return d.table[at]
}

// cover grows the table to include day. It returns false if the table would get too large.
func (d *dayCodes) cover(day int64) bool {
	n := int64(len(d.table))
	if n > 0 && day >= d.from && day < d.from+n {
		return true
	}

	slack := max(daySlack, n/2)
	lo, hi := day-slack, day+slack
	if n > 0 {
		lo, hi = min(d.from, lo), max(d.from+n, hi)
		if day > d.from {
			lo = d.from
		} else {
			hi = d.from + n
		}
	}

	if hi-lo > maxCachedDays {
		if lo, hi = min(d.from, day), max(d.from+n, day+1); n == 0 || hi-lo > maxCachedDays {
			return false
		}
	}

	table := make([]int32, hi-lo)
	for i := range table {
		table[i] = -1
	}

	if n > 0 {
		copy(table[d.from-lo:], d.table)
	}
	d.from, d.table = lo, table
	return true
}

// reset discards the memoized codes.
func (d *dayCodes) reset() { d.table = nil }
