package job

import (
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Resume restarts a job that was running when the process ended, and fails with "unknown-job" for any other. If
// cancellation was requested, the work gets a canceled context, so that it can still report an earlier success.
func (reg *Registry) Resume(id schema.ID, do Work) (Job, error) {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	e, ok := reg.jobs[id]
	if !ok || !e.isInterrupted() {
		return Job{}, errs.New(errs.NotFound, "unknown-job", "there is no interrupted job %s", id)
	}
	e.resumable = true
	e.Phases, e.Progress = nil, Progress{}
	return reg.launch(e, do)
}

// FailInterrupted fails the jobs that were not resumed. Call it once, after all owners have resumed theirs.
func (reg *Registry) FailInterrupted() {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	for _, e := range reg.jobs {
		if !e.isInterrupted() {
			continue
		}
		end := e.Job
		end.Ended, end.State = new(now()), Failed
		if e.CancelRequested {
			end.State = Canceled
		}

		end.Failure = pieces.FailureOf(pieces.ErrInterrupted())
		reg.finish(e, end, nil)
	}
}
