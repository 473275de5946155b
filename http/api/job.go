package api

// JobOutcome has the fields that the API adds to a stored job.
type JobOutcome struct {
	Remaining *int64   `json:"remaining,omitempty"` // units of work left, while running
	Error     *Problem `json:"error,omitempty"`
}
