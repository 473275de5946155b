package gate

import (
	"encoding/json"
	"slices"

	"github.com/assaydb/assay/ingest/job"
	"github.com/assaydb/assay/node/study"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/access/permit"
)

// studyJob is statementJob for the work of a study. Its owner sees its stages, which reveal no hidden rows. Operators
// do not know of studies, and see only how far it is.
func studyJob(c permit.Caller, j job.Job, operates bool) (_ job.Job, visible bool) {
	stages := j.Progress
	if j.State == job.Succeeded {
		stages = job.Progress{Phase: "done", Done: stages.Total, Total: stages.Total}
	}
	j, visible = statementJob(c, j, operates)
	if !c.Owns(j.Owner) {
		j.Subject, j.Progress = nil, job.Progress{Done: stages.Done, Total: stages.Total}
		return j, operates
	}

	j.Progress = stages
	if j.Kind == study.ReviewJob && !managesReviewed(c, j.Result) {
		j.Result = nil
	}
	return j, visible
}

// managesReviewed reports whether the caller is still a steward, and sees the tables that a review has counted.
func managesReviewed(c permit.Caller, result json.RawMessage) bool {
	if c.CanAny(access.Manage) != nil {
		return false
	}
	var review study.Review
	isRefused := func(t study.Exposed) bool { return SeesTable(c, t.Table) != nil }
	return json.Unmarshal(result, &review) == nil && !slices.ContainsFunc(review.Tables, isRefused)
}
