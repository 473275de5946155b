package planner

import "github.com/assaydb/assay/planner/admission"

// soonBytes is what a query may read at most to be one that is soon over: a quarter of the places is kept for those.
const soonBytes = 64 << 20

// newGate admits so many queries at once; a few more wait a little, each principal in a queue of its own.
func newGate(l Limits) *admission.Queue {
	return admission.New(admission.Limits{Running: l.MaxConcurrent, Waiting: l.MaxQueue, Wait: l.QueueWait, Busy: func() error {
		return admission.Refused("too-many-queries", "%d queries run already (max_concurrent)", l.MaxConcurrent)
	}})
}
