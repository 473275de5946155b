package job

import (
	"slices"

	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Interrupted returns the jobs of a kind that were running when the process ended, oldest first.
func (reg *Registry) Interrupted(kind string) []Job {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	var out []Job
	for _, e := range reg.interrupted {
		if e.Kind == kind {
			out = append(out, e.Job)
		}
	}
	slices.SortFunc(out, func(x, y Job) int { return slices.Compare(x.ID[:], y.ID[:]) })
	return out
}

// Resume restarts an interrupted job. If cancellation was requested, the work gets a canceled context, so that it can
// still report an earlier success.
func (reg *Registry) Resume(id schema.ID, do Work) (Job, error) {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	e, ok := reg.interrupted[id]
	if !ok {
		return Job{}, errs.New(errs.NotFound, "unknown-job", "there is no interrupted job %s", id)
	}
	delete(reg.interrupted, id)
	e.resumable = true
	e.Phases, e.Progress = nil, Progress{}
	return reg.launch(e, do)
}

// FailInterrupted fails the jobs that were not resumed. Call it once, after all owners have resumed theirs.
func (reg *Registry) FailInterrupted() {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	for id, e := range reg.interrupted {
		delete(reg.interrupted, id)
		end := e.Job
		at := now()
		end.Ended, end.State = &at, Failed
		if e.CancelRequested {
			end.State = Canceled
		}

		end.Failure = pieces.FailureOf(pieces.ErrInterrupted())
		reg.finish(e, end, nil)
	}
}
