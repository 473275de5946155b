package planner

import "github.com/assaydb/assay/planner/admission"

// shortQueryBytes is the largest estimate with which a query may use the permits reserved for short work.
const shortQueryBytes = 64 << 20

// newAdmissionQueue returns the queue that limits concurrent queries. Each principal is a tenant.
func newAdmissionQueue(l Limits) *admission.Queue {
	return admission.New(
		admission.Limits{Running: l.MaxConcurrent, Waiting: l.MaxQueue, Wait: l.QueueWait, Busy: func() error {
			return admission.Refused("too-many-queries", "%d queries are already running (max_concurrent)",
				l.MaxConcurrent)
		}})
}

// Waiting returns how many queries wait for admission.
func (e *Engine) Waiting() int { return e.queue.Waiting() }
