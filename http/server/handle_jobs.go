package server

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"time"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/problem"
	"github.com/assaydb/assay/http/server/relay"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/ingest/job"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage/errs"
)

// jobHandlers serves the status and events of jobs.
type jobHandlers struct {
	jobs    Jobs
	catalog Catalog
	engine  Engine
	access  *access.Store
	lister  clusterLister
	drained context.Context
}

func (h jobHandlers) routes() []route {
	return []route{
		{
			method: "GET", path: "/v1/jobs", handle: h.list,
			id: "listJobs", tag: "cluster",
			summary: "List jobs, newest first, without their results",
			rule:    gate.SignedIn, audit: trail.Refusals,
			params:    pageParams("kind", "state"),
			request:   noBody(),
			responses: okJSON[api.Page[listedJob]]("a page of jobs"),
		},
		{
			method: "POST", path: "/v1/jobs", handle: h.startStatement,
			id: "startStatement", tag: "sql",
			summary: "Run a statement that stores or changes rows as a job, without the query timeout",
			rule:    gate.SignedIn, audit: trail.Statement,
			session:   true,
			params:    []string{"max_bytes", "min_index", "tz", "ansi_quotes", "database", "dialect", "param_"},
			request:   statementRequest(),
			responses: []response{{202, jsonBody[jobResponse](), "the job"}},
		},
		{
			method: "GET", path: "/v1/jobs/{id}", handle: h.get,
			id: "getJob", tag: "cluster", nodeLocal: relay.Jobs,
			summary: "Get the status and result of a job",
			rule:    gate.SignedIn, audit: trail.Refusals,
			request:   noBody(),
			responses: okJSON[jobResponse]("the job"),
		},
		{
			method: "DELETE", path: "/v1/jobs/{id}", handle: h.cancel,
			id: "cancelJob", tag: "cluster", nodeLocal: relay.Jobs,
			summary: "Cancel a job",
			rule:    gate.SignedIn, audit: trail.Urgent,
			request: noBody(),
			responses: []response{
				{202, jsonBody[jobResponse](), "the job, which is stopping"},
				{200, jsonBody[jobResponse](), "the job, which has ended"},
			},
		},
		{
			method: "GET", path: "/v1/jobs/{id}/events", handle: h.events,
			id: "watchJob", tag: "cluster", nodeLocal: relay.Jobs,
			summary: "Stream a job's events; resume with Last-Event-ID",
			rule:    gate.SignedIn, audit: trail.Refusals,
			headers: []string{"Last-Event-ID"},
			request: noBody(),
			responses: []response{
				{200, rawBody(eventMedia), "server-sent events: phase, progress, end"},
				{204, noBody(), "no event can follow Last-Event-ID"},
			},
		},
	}
}

func (h jobHandlers) list(w http.ResponseWriter, r *http.Request) error {
	kind, state := paramsOf(r).text("kind"), paramsOf(r).text("state")
	var all []job.Job
	for _, j := range h.jobs.List() {
		if j, visible := gate.Job(callerOf(r), j); visible && matches(kind, j.Kind) && matches(state, string(j.State)) {
			all = append(all, j)
		}
	}
	key := func(j job.Job) string { return j.ID.String() }
	local := localItems(all, key, func(j job.Job) any { return describeJob(j) })
	return h.lister.write(w, r, local, newestFirst, local...) // every node lists the jobs of the cluster
}

// find returns what the caller may see of the job in the path.
func (h jobHandlers) find(r *http.Request) (job.Job, error) {
	id, err := pathID(r)
	if err != nil {
		return job.Job{}, err
	}
	j, err := h.jobs.Get(id)
	if err != nil {
		return job.Job{}, err
	}

	if j, visible := gate.Job(callerOf(r), j); visible {
		return j, nil
	}
	return job.Job{}, access.ConcealIf(true, job.ErrUnknown(id))
}

func (h jobHandlers) get(w http.ResponseWriter, r *http.Request) error {
	j, err := h.find(r)
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, describeJob(j))
}

// cancel responds with 202 while the job is still stopping, and with 200 once it has ended.
func (h jobHandlers) cancel(w http.ResponseWriter, r *http.Request) error {
	j, err := h.find(r)
	if err != nil {
		return err
	}

	j, err = h.jobs.Cancel(j.ID)
	if err != nil {
		return err
	}

	j, _ = gate.Job(callerOf(r), j)
	status := http.StatusAccepted
	if j.State.Ended() {
		status = http.StatusOK
	}
	return writeJSON(w, status, describeJob(j))
}

// events streams server-sent events until the job ends. Last-Event-ID resumes after the given event.
func (h jobHandlers) events(w http.ResponseWriter, r *http.Request) error {
	j, err := h.find(r)
	if err != nil {
		return err
	}

	after := uint64(0)
	if text := r.Header.Get("Last-Event-ID"); text != "" {
		if after, err = strconv.ParseUint(text, 10, 64); err != nil {
			return errs.New(errs.Invalid, "bad-event-id", "Last-Event-ID %q was not issued by this server", text)
		}
	}

	if j.State.Ended() && after > 0 && after >= j.Event {
		w.Header().Set("Cache-Control", "no-store")
		w.WriteHeader(http.StatusNoContent) // an EventSource reconnects after every 200
		return nil
	}

	watch, err := h.jobs.Watch(j.ID, after)
	if err != nil {
		return err
	}
	defer watch.Close()

	header := w.Header()
	header.Set("Content-Type", "text/event-stream")
	header.Set("Cache-Control", "no-store")
	header.Set("X-Accel-Buffering", "no") // a buffering proxy would delay events
	w.WriteHeader(http.StatusOK)
	ctx, stop := context.WithCancel(r.Context())
	defer stop()
	defer context.AfterFunc(h.drained, stop)()
	return h.sendEvents(ctx, w, watch)
}

// keepAlive is the interval between comments on an idle event stream.
const keepAlive = 15 * time.Second

func (h jobHandlers) sendEvents(ctx context.Context, w http.ResponseWriter, watch *job.Watcher) error {
	control, phase := http.NewResponseController(w), ""
	for {
		if err := control.Flush(); err != nil {
			return err
		}

		waitCtx, cancel := context.WithTimeout(ctx, keepAlive)
		j, err := watch.Next(waitCtx)
		idle := waitCtx.Err() != nil && ctx.Err() == nil
		cancel()
		switch {
		case err == nil:
			j, visible := gate.Job(permit.New(h.access.Rights(ctx), h.catalog.Snapshot()), j)
			if !visible { // a right was revoked meanwhile
				return nil
			}
			err = sendEvent(w, j, &phase)
		case errors.Is(err, io.EOF):
			return control.Flush()
		case idle:
			_, err = io.WriteString(w, ": still here\n\n")
		default: // the client left or the node is draining; clients resume with Last-Event-ID
			return nil
		}

		if err != nil {
			return err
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
	_, err := fmt.Fprintf(w, "id: %d\nevent: %s\ndata: %s\n\n", j.Event, name, api.MustMarshal(describeJob(j)))
	return err
}

// jobResponse is a job whose stored failure is replaced by a problem.
type jobResponse struct {
	job.Job
	api.JobOutcome
	Failure *struct{} `json:"failure,omitempty"` // always nil; shadows Job.Failure
	Owner   string    `json:"owner,omitempty"`   // only the name
}

func describeJob(j job.Job) jobResponse {
	v := jobResponse{Job: j, Owner: j.Owner.Name}
	if left := j.Total - j.Done; j.Total > 0 && !j.State.Ended() {
		v.Remaining = &left
	}
	if j.Failure != nil {
		p := problem.From(j.Failure.Err())
		v.Error = &p
	}
	return v
}

// acceptJob responds with 202 and the job's location.
func acceptJob(w http.ResponseWriter, j job.Job) error {
	w.Header().Set("Location", "/v1/jobs/"+j.ID.String())
	return writeJSON(w, http.StatusAccepted, describeJob(j))
}

// listedJob documents an item of the cluster-wide list; see clusterLister.
type listedJob struct {
	Node string `json:"node"`
	jobResponse
}

func (h jobHandlers) startStatement(w http.ResponseWriter, r *http.Request) error {
	req, err := parseStatement(r, paramsOf(r))
	if err != nil {
		return err
	}
	statement, err := planner.NewJobStatement(r.Context(), h.engine.Query, *req)
	if err != nil {
		return err
	}
	return startInPieces(w, r, h.jobs, pieces.Spec{Kind: txn.StatementJob, Private: true}, statement)
}

func startInPieces(w http.ResponseWriter, r *http.Request, jobs Jobs, spec pieces.Spec, input any) error {
	j, err := jobs.StartInPieces(r.Context(), spec, input)
	if err != nil {
		return err
	}
	return acceptJob(w, j)
}
