package server

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/assaydb/assay/ingest/job"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// keepAlive is the interval between comments on an idle event stream.
const keepAlive = 15 * time.Second

// jobResponse is a job as the API shows it: its failure is a problem like any other.
type jobResponse struct {
	job.Job
	Failure   *struct{} `json:"failure,omitempty"`   // hides the stored form
	Remaining *int64    `json:"remaining,omitempty"` // Total minus Done, while running
	Error     *problem  `json:"error,omitempty"`
}

func describeJob(j job.Job) jobResponse {
	v := jobResponse{Job: j}
	if left := j.Total - j.Done; j.Total > 0 && !j.State.Ended() {
		v.Remaining = &left
	}
	if j.Failure != nil {
		p, _ := problemOf(j.Failure.Err())
		v.Error = &p
	}
	return v
}

// jobFunc is the body of a job that reports progress as a count.
type jobFunc func(ctx context.Context, report func(done, total int64)) (any, error)

// start returns a handler that starts a job. A node runs one job of each kind at a time.
func (s *Server) handleStartJob(kind string, do jobFunc) func(http.ResponseWriter, *http.Request) error {
	return func(w http.ResponseWriter, _ *http.Request) error {
		j, err := s.deps.Jobs.Start(job.Spec{Kind: kind, Exclusive: true}, func(ctx context.Context, r *job.Reporter) (any, error) { return do(ctx, r.Count) })
		if err != nil {
			return err
		}
		return acceptJob(w, j)
	}
}

// acceptJob responds with 202 and the job's location.
func acceptJob(w http.ResponseWriter, j job.Job) error {
	w.Header().Set("Location", "/v1/jobs/"+j.ID.String())
	return writeJSON(w, http.StatusAccepted, describeJob(j))
}

func (s *Server) handleJobs(w http.ResponseWriter, r *http.Request) error {
	q, all := paramsOf(r), s.deps.Jobs.List()
	kind, state := q.text("kind"), q.text("state")
	all = slices.DeleteFunc(all, func(j job.Job) bool { return kind != "" && j.Kind != kind || state != "" && string(j.State) != state })
	own := listOf(s, all, func(j job.Job) string { return j.ID.String() }, func(j job.Job) any { return describeJob(j) })
	return s.writeEverywhere(w, r, own, newestFirst)
}

func jobID(r *http.Request) (schema.ID, error) { return schema.ParseID(r.PathValue("id")) }

func (s *Server) handleJob(w http.ResponseWriter, r *http.Request) error {
	id, err := jobID(r)
	if err != nil {
		return err
	}
	j, err := s.deps.Jobs.Get(id)
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, describeJob(j))
}

// cancel responds with 202 while the job is still stopping, and with 200 once it has ended.
func (s *Server) handleCancelJob(w http.ResponseWriter, r *http.Request) error {
	id, err := jobID(r)
	if err != nil {
		return err
	}
	j, err := s.deps.Jobs.Cancel(id)
	if err != nil {
		return err
	}
	status := http.StatusAccepted
	if j.State.Ended() {
		status = http.StatusOK
	}
	return writeJSON(w, status, describeJob(j))
}

// events streams server-sent events until the job ends. Last-Event-ID resumes after the given event.
func (s *Server) handleJobEvents(w http.ResponseWriter, r *http.Request) error {
	id, err := jobID(r)
	if err != nil {
		return err
	}
	after := uint64(0)
	if text := r.Header.Get("Last-Event-ID"); text != "" {
		if after, err = strconv.ParseUint(text, 10, 64); err != nil {
			return errs.New(errs.Invalid, "bad-event-id", "Last-Event-ID %q was not issued by this server", text)
		}
	}
	watch, err := s.deps.Jobs.Watch(id, after)
	if err != nil {
		return err
	}
	defer watch.Close()
	h := w.Header()
	h.Set("Content-Type", "text/event-stream")
	h.Set("Cache-Control", "no-store")
	h.Set("X-Accel-Buffering", "no") // a buffering proxy would delay events
	w.WriteHeader(http.StatusOK)
	ctx, stop := context.WithCancel(r.Context())
	defer stop()
	defer context.AfterFunc(s.drained, stop)()
	return s.sendEvents(ctx, w, watch)
}

// Watcher gives a job's events, one after another; io.EOF behind the last.
type Watcher interface {
	Next(ctx context.Context) (job.Job, error)
	Close()
}

func (s *Server) sendEvents(ctx context.Context, w http.ResponseWriter, watch Watcher) error {
	control, phase := http.NewResponseController(w), ""
	for {
		if err := control.Flush(); err != nil {
			return abort{err}
		}
		waitCtx, cancel := context.WithTimeout(ctx, keepAlive)
		j, err := watch.Next(waitCtx)
		idle := waitCtx.Err() != nil && ctx.Err() == nil
		cancel()
		switch {
		case err == nil:
			err = sendEvent(w, j, &phase)
		case errors.Is(err, io.EOF):
			return control.Flush()
		case idle:
			_, err = io.WriteString(w, ": still here\n\n")
		default: // the client left or the node is draining; clients resume with Last-Event-ID
			return nil
		}
		if err != nil {
			return abort{err}
		}
	}
}

func sendEvent(w io.Writer, j job.Job, phase *string) error {
	name := "progress"
	switch {
	case j.State.Ended():
		name = "end"
	case j.Phase != *phase:
		name = "phase"
	}
	*phase = j.Phase
	_, err := fmt.Fprintf(w, "id: %d\nevent: %s\ndata: %s\n\n", j.Event, name, marshal(describeJob(j)))
	return err
}
