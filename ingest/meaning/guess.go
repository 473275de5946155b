package meaning

import (
	"fmt"
	"regexp"
	"slices"

	"github.com/assaydb/assay/storage/word"
)

// minRows is the size of a sample from which repeated and unique values mean something.
const minRows = 10

var (
	shortNumberCell = regexp.MustCompile(`^\d{1,3}$`)
	longNumberCell  = regexp.MustCompile(`^\d{5,}$`)
)

// guessByValues fills the open roles with columns whose values are typical, and has the cells judge the others.
func (a *Assignment) guessByValues() {
	a.judgeTime()
	a.findClock()
	a.guess(Sign, func(c *column) bool { return c.holdsSigns(1) && len(c.counts) > 1 })
	a.guess(Sign, func(c *column) bool { return c.holdsSigns(1) })
	a.guess(Unit, func(c *column) bool { return c.share(unitCell) > 0.4 })
	a.findStatus()
	a.findOrganism()
	a.preferSusceptibilities()
	a.guess(Range, func(c *column) bool { return 2*len(c.counts) <= c.filled })
	if a.holders[Range] == nil {
		a.judgeLimits()
	}
	a.guess(Value, (*column).holdsFractions)
	if value := a.holders[Value]; a.basis[Range] >= byValues && (value == nil || !a.holders[Range].encloses(value)) {
		a.holders[Range] = nil
	}
	a.findWordResults()
	a.judgeValue()
	a.judgeTest()
	a.findTestOfWords()
	a.judgeTestName()
	a.guess(ResultID, (*column).numbersRows)
	a.guess(Patient, a.recursLikePatients)
}

// findStatus follows a column of statuses under any heading. Its words are too special to mean anything else.
func (a *Assignment) findStatus() {
	held := a.holders[Status]
	if a.declared[Status] || held != nil && (held.words.HasAny(word.Cancellation) || held.share(statusCell) > 0) {
		return
	}
	for _, c := range a.free() {
		if c.mostly(statusCell) {
			a.give(Status, c, byValues)
			return
		}
	}
}

func (a *Assignment) guess(role Role, isTypical func(*column) bool) {
	isClear := a.choose(role, func(c *column) float64 {
		if c.words.saysNothing() && !c.isBlank() && c.suits(role) && isTypical(c) {
			return 1
		}
		return 0
	})
	if isClear {
		a.basis[role] = byValues
	}
}

func (a *Assignment) findClock() {
	if date := a.holders[Time]; date != nil {
		if clock := a.clockOf(date); clock != nil && clock.joins(date) {
			a.holders[Clock] = clock
		}
	}
}

// joins reports whether each time of day has a date and can be added to it. Otherwise a table that joins the two would
// reject rows of its own sample.
func (c *column) joins(date *column) bool {
	for row, cell := range c.Cells {
		isClock := clockCell.MatchString(cell) || compactClockCell.MatchString(cell) ||
			compactClockCell.MatchString(fmt.Sprintf("%06s", cell))
		isEmpty := cell == "" || cell == "NULL" || cell == "NA"
		if !isEmpty && (!isClock || date.Cells[row] == "") {
			return false
		}
	}
	return true
}

// clockOf returns the free column with the times of day that a column of dates lacks, or nil. Both headings must speak
// of the same event, unless the file dates only one.
func (a *Assignment) clockOf(date *column) *column {
	if date.share(timedCell) > 0 {
		return nil
	}
	event := func(c *column) word.Concepts {
		if c.words.HasAny(word.Sampling | word.Sample) {
			return word.Sampling
		}
		return c.words.Concepts &^ word.Time
	}
	isOnlyDate := !slices.ContainsFunc(a.columns, func(c *column) bool {
		return c != date && !c.isBlank() && c.suits(Time)
	})
	clocks := slices.DeleteFunc(a.free(), func(c *column) bool {
		isSameEvent := event(c) == event(date) && slices.Equal(c.words.Unknown, date.words.Unknown)
		isPlain := len(c.words.Unknown) == 0 || len(date.words.Unknown) > 0 // unlike "turnaround time"
		isImplied := isOnlyDate && isPlain && (event(c) == word.Nothing || event(c)|event(date) == word.Sampling)
		return !isSameEvent && !isImplied || !c.holdsClocks()
	})
	if len(clocks) != 1 {
		return nil
	}
	return clocks[0]
}

// numbersRows reports whether each row has an identifier of its own. A count of the lines would start again in the next
// file, so it does not qualify.
func (c *column) numbersRows() bool {
	isUnique := len(c.counts) == len(c.Cells) && c.filled >= minRows
	return isUnique && c.mostly(identifierCell) && !slices.Contains(c.numbers, 1) && !c.mostly(shortNumberCell)
}

// recursLikePatients tells the numbers of patients from those of samples, which have one time each, and from the codes
// of wards, which are few.
func (a *Assignment) recursLikePatients(c *column) bool {
	if !c.mostly(identifierCell) || c.holdsNumbers() && !c.mostly(longNumberCell) || a.holders[Time] == nil {
		return false
	}
	if len(c.Cells) < minRows {
		return len(a.free()) == 1
	}
	returns, patients := a.holders[Time].variants(c)
	return returns > 0 && patients >= 2*minRows && c.explains(a.holders[Value]) < 0.5
}
