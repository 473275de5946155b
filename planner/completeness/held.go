package completeness

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/storage/calendar"
)

// HeldFiles is the slots of a table in which a file awaits approval, whether or not anything is expected or live there.
type HeldFiles struct {
	Attendance sources.Attendance // it has only those sources and periods, and no other mark than Held
	reasons    map[[2]string]string
}

// FindHeldFiles returns nil if there is none. It leaves out the slots that expected, which may be nil, marks as Held.
func FindHeldFiles(snap *catalog.Snapshot, table uint32, expected *sources.Attendance) *HeldFiles {
	var h *HeldFiles
	for w := range snap.Waiting(table) {
		source, period := w.Slot.Source, calendar.Canonical(w.Slot.Period)
		if w.BytesIn == 0 || expected != nil && markOf(expected, source, period) == sources.Held {
			continue
		}
		if h == nil {
			h = &HeldFiles{reasons: map[[2]string]string{}}
		}
		// The catalog's own reason may tell of rows that the reader cannot see.
		h.reasons[[2]string{source, period}] = "held for approval"
		if w.Undecided {
			h.reasons[[2]string{source, period}] = "held until it is added or replaces the period"
		} else if w.Question {
			h.reasons[[2]string{source, period}] = "held with a question about its headings"
		}
	}
	if h != nil {
		h.mark()
	}
	return h
}

func markOf(a *sources.Attendance, source, period string) sources.Mark {
	row, found := slices.BinarySearch(a.Sources, source)
	column := slices.IndexFunc(a.Periods, func(p sources.Period) bool { return p.Name == period })
	if !found || column < 0 {
		return sources.Absent
	}
	return a.Row(row)[column]
}

func (h *HeldFiles) mark() {
	a := &h.Attendance
	sourceSet, periodSet := map[string]bool{}, map[string]bool{}
	for slot := range h.reasons {
		sourceSet[slot[0]], periodSet[slot[1]] = true, true
	}
	a.Sources = slices.Sorted(maps.Keys(sourceSet))
	periods := slices.Sorted(maps.Keys(periodSet))
	for _, name := range periods {
		period := sources.Period{Name: name, First: time.Time{}, End: time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)}
		if p, ok := calendar.Parse(name); ok {
			period.First, period.End = p.First(), p.End()
		}
		a.Periods = append(a.Periods, period)
	}

	a.Marks, a.Gaps = make([]sources.Mark, len(a.Sources)*len(a.Periods)), len(h.reasons)
	for slot := range h.reasons {
		row, _ := slices.BinarySearch(a.Sources, slot[0])
		column, _ := slices.BinarySearch(periods, slot[1])
		a.Row(row)[column] = sources.Held
	}
}

// Describe words a shortfall of h.Attendance that is not Unnamed.
func (h *HeldFiles) Describe(s Shortfall, table string) string {
	var parts []string
	for _, source := range s.first {
		code, covered := h.Attendance.Sources[source], s.cover.row(source)
		var files []string
		for i, period := range h.Attendance.Periods {
			if reason, isHeld := h.reasons[[2]string{code, period.Name}]; isHeld && covered[i] {
				files = append(files, strings.TrimSpace(fmt.Sprintf("%.40s %s", period.Name, reason)))
			}
		}
		if more := len(files) - maxNamedRuns; more > 0 {
			files = append(files[:maxNamedRuns], fmt.Sprintf("%d more", more))
		}
		if code == "" {
			code = "a file without a source"
		}
		parts = append(parts, fmt.Sprintf("%.40s (%s)", code, strings.Join(files, "; ")))
	}

	text := fmt.Sprintf("held files do not count in %s; the answer is incomplete for ", table)
	text += strings.Join(parts, ", ")
	if more := s.Lacking - len(s.first); more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}
