package pieces

import (
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

// Duty is work that must not be left undone, such as an erasure. Canceling its job postpones it.
type Duty struct {
	Demanded uint64 // the catalog index at which somebody last asked for it, which overrides an earlier cancellation
	Resume   string // a hint on how to ask
}

const postponement = time.Hour

// checkNotPostponed refuses a duty whose job has recently been canceled.
func (spec *Spec) checkNotPostponed(snap *catalog.Snapshot) error {
	if spec.Duty == nil {
		return nil
	}
	for _, j := range jobsIn(snap) {
		sameWork := j.Key == spec.Key && j.Epoch == snap.Epoch()
		stopped := j.Canceled && j.Failure != nil && j.CancelIndex >= spec.Duty.Demanded
		if sameWork && stopped && time.Since(j.Ended).Abs() < postponement {
			return errs.New(errs.Unavailable, "job-postponed", "job %s was canceled, so its work rests until %s",
				j.ID, j.Ended.Add(postponement).Format(time.RFC3339)).WithHint("%s", spec.Duty.Resume)
		}
	}
	return nil
}
