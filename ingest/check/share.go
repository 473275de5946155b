package check

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/ingest/receipt"
)

// Share is how much of a file a finding affects.
type Share struct{ Count, Rows int64 }

// Covers reports whether another file is affected about as much, or less. It allows half as much again, and three
// standard deviations of a count: after 1 row of 200 it covers 5 of 200, and after 100 of 1,000 it covers 181.
func (s Share) Covers(other Share) bool {
	const handful = 5 // so few say nothing about a share, however small the file is
	expected := float64(s.Count) * float64(other.Rows) / float64(max(s.Rows, 1))
	return other.Count <= min(s.Count, handful) || float64(other.Count) <= 1.5*expected+3*math.Sqrt(expected)+1
}

// shares returns what has been approved of a finding. A share is stored among the hashes, as in "k3x9:25/200". Release
// 0.5 takes that for one more hash, and passes it on.
func (a *Approvals) shares(fault string) (all []Share) {
	prefix := approvalKey(fault) + ":"
	for _, entry := range a.Given {
		if text, found := strings.CutPrefix(entry, prefix); found {
			var s Share
			if _, err := fmt.Sscanf(text, "%d/%d", &s.Count, &s.Rows); err == nil {
				all = append(all, s)
			}
		}
	}
	return all
}

// HasShare reports whether any share of a finding has been approved.
func (a *Approvals) HasShare(fault string) bool { return len(a.shares(fault)) > 0 }

// CoverShare reports whether about this share of a finding has been approved, and otherwise asks for it. A covered file
// does not raise the approved share, so a fault cannot grow unseen from month to month.
func (a *Approvals) CoverShare(fault string, now Share) bool {
	if slices.ContainsFunc(a.shares(fault), func(approved Share) bool { return approved.Covers(now) }) {
		return true
	}
	a.ask(fmt.Sprintf("%s:%d/%d", approvalKey(fault), now.Count, now.Rows))
	return false
}

// findShare reports a fault in some rows. It makes a note instead if a steward has approved about as many.
func (f *File) findShare(r *receipt.Receipt, kind finding.Kind, fault string, rows int64, format string, args ...any) {
	switch {
	case !f.IsNews(fault, rows):
	case f.Approvals.CoverShare(fault, Share{Count: rows, Rows: f.Totals.Rows}):
		r.Notes = append(r.Notes, fmt.Sprintf(format, args...))
	default:
		r.Find(kind, format, args...)
	}
}
