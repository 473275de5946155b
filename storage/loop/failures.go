package loop

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/assaydb/assay/storage/errs"
)

// gracePeriod outlasts an election and the detection of a dead node.
const gracePeriod = 15 * time.Second

// Failure is work whose latest attempt failed.
type Failure struct {
	Work     Work      `json:"work"`
	Item     string    `json:"item,omitempty"`     // which of several, such as the name of an inbox
	Reason   string    `json:"reason"`             // of the latest attempt
	Since    time.Time `json:"since,omitzero"`     // of the first attempt that failed
	Attempts int       `json:"attempts,omitempty"` // that have failed in a row
}

// Failures holds the failing work of one node. It is safe for concurrent use. The zero value is ready, and nil discards
// all reports.
type Failures struct {
	mu      sync.Mutex
	streaks map[streakKey]*streak
}

type streakKey struct {
	work Work
	item string
}

// streak is a run of failed attempts without a success in between.
type streak struct {
	Failure
	lasting bool
}

// Report records how an attempt ended. A nil error clears the failure. So does an ended ctx, because the node has then
// stopped or given the work up: pass the loop's context, not one with the attempt's timeout.
//
// An error that may pass by itself, such as a missing leader, is listed once the attempts have failed for gracePeriod.
// Any other is listed at once.
func (f *Failures) Report(ctx context.Context, work Work, err error) {
	f.ReportItem(ctx, work, "", err)
}

// ReportItem is Report for one of several parts of the work that succeed and fail on their own. Operators see item.
func (f *Failures) ReportItem(ctx context.Context, work Work, item string, err error) {
	if f == nil {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()

	key := streakKey{work, item}
	if err == nil || ctx.Err() != nil {
		delete(f.streaks, key)
		return
	}

	if f.streaks == nil {
		f.streaks = map[streakKey]*streak{}
	}
	s := f.streaks[key]
	if s == nil {
		s = &streak{Failure: Failure{Work: work, Item: item, Since: time.Now()}}
		f.streaks[key] = s
	}
	s.Attempts++
	s.Reason = reasonOf(work, err)
	if !isTransient(err) || time.Since(s.Since) >= gracePeriod {
		s.lasting = true
	}
}

// Retain clears the failures of the items that are no longer this node's job. keep must not call f.
func (f *Failures) Retain(work Work, keep func(item string) bool) {
	if f == nil {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	for key := range f.streaks {
		if key.work == work && !keep(key.item) {
			delete(f.streaks, key)
		}
	}
}

// List returns the lasting failures, sorted. Unless the node leads, it leaves out the leader's work, whose loops may
// sleep for minutes before they notice.
func (f *Failures) List(isLeader bool) (all []Failure) {
	if f == nil {
		return nil
	}
	f.mu.Lock()
	defer f.mu.Unlock()

	for _, s := range f.streaks {
		handedOver := descriptions[s.Work].leaderOnly && !isLeader
		if s.lasting && !handedOver {
			failure := s.Failure
			failure.Since = s.Since.UTC().Truncate(time.Second)
			all = append(all, failure)
		}
	}
	slices.SortFunc(all, func(x, y Failure) int {
		return cmp.Or(cmp.Compare(x.Work, y.Work), cmp.Compare(x.Item, y.Item))
	})
	return all
}

// Transient marks an error as one that may pass by itself, whatever its kind. It returns nil for nil.
func Transient(err error) error {
	if err == nil {
		return nil
	}
	return transientError{err}
}

type transientError struct{ error }

func (e transientError) Unwrap() error { return e.error }

func isTransient(err error) bool {
	if errors.As(err, &transientError{}) {
		return true
	}
	switch errs.KindOf(err) {
	case errs.Unavailable, errs.Timeout, errs.Busy, errs.Conflict, errs.Canceled:
		return true
	}
	return errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)
}
