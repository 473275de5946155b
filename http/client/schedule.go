package client

import (
	"context"
	"net/http"
	"net/url"
	"time"
)

// ScheduleSpec says when a schedule is due and what it does.
type ScheduleSpec struct {
	Description string `json:"description,omitempty"`
	// Title heads the schedule's page and its notices, so it must not name a patient.
	Title string `json:"title,omitempty"`
	// View is the console's screen on which the question was made. No notice has it.
	View string `json:"view,omitempty"`

	Cron             string `json:"cron,omitempty"`
	OnDelivery       string `json:"on_delivery,omitempty"`        // a table
	OnPeriodComplete string `json:"on_period_complete,omitempty"` // a table with expectations
	TimeZone         string `json:"time_zone,omitempty"`          // of Cron, the statement and file names

	// Compare names a table with expectations, whose hospitals are compared whenever a period is complete.
	Compare string `json:"compare,omitempty"`

	// Remind names a table with expectations. Instead of running SQL, the schedule then mails the contacts of the
	// hospitals that owe a period, at 08:00 on each of RemindDays, which count from the due date: -3 is before it.
	Remind     string `json:"remind,omitempty"`
	RemindDays []int  `json:"remind_days,omitempty"`

	SQL      string   `json:"sql,omitempty"`
	Database string   `json:"database,omitempty"` // of unqualified names
	File     string   `json:"file,omitempty"`     // a URL with placeholders; its extension is the format
	Notify   []string `json:"notify,omitempty"`   // webhook URLs and mail addresses

	// OncePer names a column of the query. A notice then goes out only for a row whose value in it is new. With
	// SkipExisting, the rows at the time of saving are not new.
	OncePer      string `json:"once_per,omitempty"`
	SkipExisting bool   `json:"skip_existing,omitempty"`

	Layout *FileLayout `json:"layout,omitempty"` // of a File that is a spreadsheet

	Retries *int `json:"retries,omitempty"` // after the first attempt; default 5
	Paused  bool `json:"paused,omitempty"`
}

// FileLayout arranges a schedule's spreadsheet as the console arranges a download.
type FileLayout struct {
	Columns   []FileColumn `json:"columns,omitempty"`    // absent for the result's own
	TrimZeros bool         `json:"trim_zeros,omitempty"` // decimals with over two places lose their trailing zeros
	Notes     []FileNote   `json:"notes,omitempty"`      // a workbook lists them before its warnings
	TimeZone  string       `json:"time_zone,omitempty"`  // default: the schedule's
}

// FileColumn is a column of a schedule's spreadsheet.
type FileColumn struct {
	Column  int               `json:"column"` // its position in the result, from 0
	Heading string            `json:"heading"`
	Names   map[string]string `json:"names,omitempty"` // written in place of the values, which are their keys
}

// FileNote says something about all rows of a file.
type FileNote struct {
	Code    string `json:"code"`
	Message string `json:"message"`
}

// Schedule is a ScheduleSpec with its status.
type Schedule struct {
	Name string `json:"name"`
	ScheduleSpec
	Owner     string    `json:"owner"`
	Study     string    `json:"study,omitempty"` // through which it reads
	Version   uint64    `json:"version"`
	UpdatedAt time.Time `json:"updated_at"`

	State     string           `json:"state"` // active, paused or failing
	Error     *ScheduleFailure `json:"error,omitempty"`
	NextRunAt time.Time        `json:"next_run_at,omitzero"`
	OpenRuns  int              `json:"open_runs"`          // queued, running or retrying
	LastRun   *ScheduleRun     `json:"last_run,omitempty"` // the one that ended last
}

// ScheduleRun is one due execution of a schedule, with all its attempts.
type ScheduleRun struct {
	ID      string    `json:"id"`
	Number  int64     `json:"number"`  // from 1, in the order in which the runs became due
	Trigger string    `json:"trigger"` // cron, delivery, period_complete, reminder or manual
	DueAt   time.Time `json:"due_at"`
	Source  string    `json:"source,omitempty"`
	Period  string    `json:"period,omitempty"`

	State     string           `json:"state"` // queued, running, retrying, succeeded or failed
	Attempts  int              `json:"attempts"`
	Node      string           `json:"node,omitempty"` // of the latest attempt
	StartedAt time.Time        `json:"started_at,omitzero"`
	RetryAt   time.Time        `json:"retry_at,omitzero"`
	WaitsFor  string           `json:"waits_for,omitempty"` // an earlier run that must be retried first
	EndedAt   time.Time        `json:"ended_at,omitzero"`
	Error     *ScheduleFailure `json:"error,omitempty"`

	Rows     int64    `json:"rows"`               // returned or changed
	NewRows  *int64   `json:"new_rows,omitempty"` // set with ScheduleSpec.OncePer
	Warnings []string `json:"warnings,omitempty"` // the codes of the statement's warnings
	File     string   `json:"file,omitempty"`
	Notified int      `json:"notified,omitempty"` // destinations that have accepted the notice
}

// ScheduleFailure says why an attempt or a trigger failed.
type ScheduleFailure struct {
	Code    string `json:"code"`
	Message string `json:"message"`
}

// Ended reports whether the run will not be attempted again.
func (r *ScheduleRun) Ended() bool { return !r.EndedAt.IsZero() }

func schedulePath(name string) string { return "/v1/schedules/" + url.PathEscape(name) }

// PutSchedule creates or replaces a schedule, which runs with its owner's rights.
func (c *Client) PutSchedule(ctx context.Context, name string, spec ScheduleSpec) (*Schedule, error) {
	out := &Schedule{}
	return out, c.Call(ctx, http.MethodPut, schedulePath(name), spec, out)
}

// Schedule returns a schedule.
func (c *Client) Schedule(ctx context.Context, name string) (*Schedule, error) {
	out := &Schedule{}
	return out, c.Call(ctx, http.MethodGet, schedulePath(name), nil, out)
}

// Schedules lists the caller's schedules, and everybody's for an administrator.
func (c *Client) Schedules(ctx context.Context) ([]Schedule, error) {
	return List[Schedule](ctx, c, "/v1/schedules")
}

// DeleteSchedule removes a schedule and its history.
func (c *Client) DeleteSchedule(ctx context.Context, name string) error {
	return c.Call(ctx, http.MethodDelete, schedulePath(name), nil, nil)
}

// PauseSchedule stops a schedule from starting runs.
func (c *Client) PauseSchedule(ctx context.Context, name string) error {
	return c.Call(ctx, http.MethodPost, schedulePath(name)+"/pause", nil, nil)
}

// ResumeSchedule ends a pause.
func (c *Client) ResumeSchedule(ctx context.Context, name string) error {
	return c.Call(ctx, http.MethodPost, schedulePath(name)+"/resume", nil, nil)
}

// RunSchedule queues a run. source and period may be empty unless the schedule uses them.
func (c *Client) RunSchedule(ctx context.Context, name, source, period string) (*ScheduleRun, error) {
	out := &ScheduleRun{}
	query := url.Values{"source": {source}, "period": {period}}
	return out, c.Call(ctx, http.MethodPost, schedulePath(name)+"/run?"+query.Encode(), nil, out)
}

// ScheduleRuns lists a schedule's open runs and its history, newest first.
func (c *Client) ScheduleRuns(ctx context.Context, name string) ([]ScheduleRun, error) {
	return List[ScheduleRun](ctx, c, schedulePath(name)+"/runs")
}

// AwaitScheduleRun returns a run once it has ended, or once it or an earlier run that it waits for has to be retried.
func (c *Client) AwaitScheduleRun(ctx context.Context, name, id string) (*ScheduleRun, error) {
	for backoff := pollBackoff(); ; {
		if !backoff.Sleep(ctx) {
			return nil, ctx.Err()
		}

		run := &ScheduleRun{}
		if err := c.Call(ctx, http.MethodGet, schedulePath(name)+"/runs/"+url.PathEscape(id), nil, run); err != nil {
			return nil, err
		}
		if run.Ended() || run.State == "retrying" || run.WaitsFor != "" {
			return run, nil
		}
	}
}
