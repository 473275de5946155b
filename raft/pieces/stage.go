package pieces

import (
	"context"

	"github.com/assaydb/assay/storage/errs"
)

// Stage is the progress of a job of several statements. Unlike the number of pieces, it reveals no hidden rows.
type Stage struct {
	Name  string `json:"name"`
	Done  int64  `json:"done"` // the stages before it
	Total int64  `json:"total"`
	Rows  int64  `json:"rows,omitempty"` // that it has processed, and that the job's owner may read
}

// SetStage reports what the job is doing. run may be nil.
func (run *Run) SetStage(stage Stage) {
	if run == nil {
		return
	}
	run.mu.Lock()
	defer run.mu.Unlock()
	run.progress.Stage, run.dirty = stage, true
	run.progress.Remaining = 0
}

const checkpointStep = "checkpoint"

// Checkpoint records the job's state in the catalog before it returns. The state must name no person. run may be nil.
func (run *Run) Checkpoint(state any) error {
	if run == nil {
		return nil
	}
	run.store(run.pieceName(checkpointStep, nil), state, state)
	for { // one save is bounded, and the results of pieces may come first
		err := run.Save()
		run.mu.Lock()
		left := len(run.unsaved)
		run.mu.Unlock()
		if err != nil || left == 0 || !run.runner.Records() {
			return err
		}
	}
}

// LoadCheckpoint decodes the state of the last Checkpoint, if any attempt has recorded one.
func (run *Run) LoadCheckpoint(state any) error {
	_, err := run.recall(run.pieceName(checkpointStep, nil), state)
	return err
}

// WillResume reports whether the context's job runs again if it fails now, because its node stops or no longer leads.
// The job must then leave its finished work in place.
func WillResume(ctx context.Context) bool {
	run := Of(ctx)
	// The causes that end a job for good, such as its cancellation, are classified errors.
	interrupted := ctx.Err() != nil && errs.As(context.Cause(ctx)) == nil
	return run.IsDetached() && (interrupted || run.isDeposed())
}
