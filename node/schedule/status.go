package schedule

import (
	"cmp"
	"slices"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/storage/errcode"
)

// The kinds of Failing.
const (
	FailingSchedule = "schedule"
	FailingSummary  = "materialized view"
)

// Failing is what operators learn of work that fails. They have no right on the data, so it has no message.
type Failing struct {
	Kind string `json:"kind"` // "schedule" or "materialized view"
	Name string `json:"name"`
	Code string `json:"code"`
}

// FailingIn lists the schedules and materialized views whose latest attempt failed. A pause takes one off the list.
// What has stopped with its study is no failure.
func FailingIn(snap *catalog.Snapshot) []Failing {
	return slices.Concat(failingSchedules(snap), failingSummaries(snap))
}

func failingSchedules(snap *catalog.Snapshot) (list []Failing) {
	for id := range snap.Records(progressKind).Prefix("") {
		p, _, err := loadProgress(snap, id)
		if f := cmp.Or(failureOf(err), p.failure()); f != nil && !p.Paused && f.Code != errcode.StudyEnded {
			list = append(list, Failing{FailingSchedule, p.Name, f.Code})
		}
	}
	slices.SortFunc(list, func(a, b Failing) int { return cmp.Compare(a.Name, b.Name) })
	return list
}

func failingSummaries(snap *catalog.Snapshot) (list []Failing) {
	for _, t := range summariesIn(snap) {
		if doc, ok := snap.Document(catalog.SummaryFailureKind, t.ID, ""); ok && doc.Body != errcode.StudyEnded {
			list = append(list, Failing{FailingSummary, t.Name, doc.Body})
		}
	}
	return list
}

// Metric returns the cluster's number of "schedules failing", "summaries failing" or "summaries behind". For "run" or
// "refresh", a space and a state, it returns how many of this node's attempts ended in that state.
func (s *Scheduler) Metric(what string) (n float64) {
	snap := s.cfg.Catalog.Snapshot()
	switch what {
	case "schedules failing":
		return float64(len(failingSchedules(snap)))
	case "summaries failing":
		return float64(len(failingSummaries(snap)))
	case "summaries behind":
		for _, t := range summariesIn(snap) {
			state, err := summary.Load(snap, t)
			if err != nil || summary.LagOf(snap, s.access.Policy(), t, state).Behind() {
				n++
			}
		}
		return n
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	return s.counts[what]
}

func (s *Scheduler) count(state string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.counts["run "+state]++
}
