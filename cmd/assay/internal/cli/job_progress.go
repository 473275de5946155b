package cli

import (
	"fmt"
	"strings"
	"time"

	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/storage/bytesize"
	"github.com/assaydb/assay/storage/plural"
)

// JobProgress formats a job's non-zero counters.
func JobProgress(j *client.Job) string {
	var parts []string
	if j.Total > 0 {
		parts = append(parts, fmt.Sprintf("%d of %d", j.Done, j.Total))
	}
	if j.Bytes > 0 {
		parts = append(parts, bytesize.Format(j.Bytes))
	}
	if j.Rows > 0 {
		parts = append(parts, plural.Count(j.Rows, "row"))
	}

	if j.Rejects > 0 {
		parts = append(parts, fmt.Sprintf("%d rejected", j.Rejects))
	}
	if j.RemainingSeconds > 0 {
		parts = append(parts, fmt.Sprintf("about %s left", time.Duration(j.RemainingSeconds)*time.Second))
	}
	return strings.Join(parts, ", ")
}

// ProgressEvery is the least time between two reports of one phase.
const ProgressEvery = 2 * time.Second

// ShowProgress returns a function that reports each new phase of a job, and now and then how far it is. A job that
// ends within the quiet time reports nothing.
func ShowProgress(term Terminal, quiet time.Duration) func(*client.Job) {
	phase, began := "", time.Now()
	shown := began
	return func(j *client.Job) {
		advances := j.RemainingSeconds > 0 || j.Rows > 0
		due := j.Phase != phase || advances && time.Since(shown) > max(ProgressEvery, time.Since(began)/20)
		if due && time.Since(began) >= quiet {
			phase, shown = j.Phase, time.Now()
			fmt.Fprintf(term.Err, "%s: %s\n", phase, JobProgress(j))
		}
	}
}
