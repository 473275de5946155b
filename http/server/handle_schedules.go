package server

import (
	"net/http"
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/node/schedule"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
)

// scheduleHandlers serves schedules and their runs.
type scheduleHandlers struct {
	schedules Schedules
	catalog   Catalog
}

type triggersResponse struct {
	Triggers []string `json:"triggers"` // cron, on_delivery, on_period_complete
}

func (h scheduleHandlers) routes() []route {
	return append([]route{
		{
			method: "GET", path: "/v1/schedules", handle: h.list,
			id: "listSchedules", tag: "schedules",
			summary: "List the caller's schedules; for an administrator, all",
			rule:    gate.SignedIn, audit: trail.Refusals,
			params:    pageParams(),
			request:   noBody(),
			responses: okJSON[api.Page[schedule.View]]("a page of schedules"),
		},
		{
			method: "GET", path: "/v1/schedules/{name}", handle: h.get,
			id: "getSchedule", tag: "schedules",
			summary: "Get a schedule and its status",
			rule:    gate.SignedIn, audit: trail.Refusals,
			request:   noBody(),
			responses: okJSON[schedule.View]("the schedule"),
		},
		{
			method: "PUT", path: "/v1/schedules/{name}", handle: h.put,
			id: "putSchedule", tag: "schedules",
			summary: "Create or replace a schedule, which runs with its owner's rights",
			rule:    gate.Needs(access.Select), audit: trail.Ahead,
			headers: []string{"If-Match", "If-None-Match"},
			params:  []string{"dialect"},
			request: jsonBody[schedule.Spec](),
			responses: []response{
				{200, jsonBody[schedule.View](), "replaced"}, {201, jsonBody[schedule.View](), "created"},
			},
		},
		{
			method: "DELETE", path: "/v1/schedules/{name}", handle: h.remove,
			id: "deleteSchedule", tag: "schedules",
			summary: "Delete a schedule and its history",
			rule:    gate.SignedIn, audit: trail.Urgent,
			headers:   []string{"If-Match"},
			request:   noBody(),
			responses: []response{{204, noBody(), "deleted"}},
		},
	}, h.runRoutes()...)
}

func (h scheduleHandlers) runRoutes() []route {
	return []route{
		{
			method: "POST", path: "/v1/schedules/{name}/pause", handle: h.setPaused(true),
			id: "pauseSchedule", tag: "schedules",
			summary: "Stop starting runs",
			rule:    gate.SignedIn, audit: trail.Urgent,
			request:   noBody(),
			responses: okJSON[schedule.View]("the schedule"),
		},
		{
			method: "POST", path: "/v1/schedules/{name}/resume", handle: h.setPaused(false),
			id: "resumeSchedule", tag: "schedules",
			summary: "End a pause",
			rule:    gate.SignedIn, audit: trail.Ahead,
			request:   noBody(),
			responses: okJSON[schedule.View]("the schedule"),
		},
		{
			method: "POST", path: "/v1/schedules/{name}/run", handle: h.runNow,
			id: "runSchedule", tag: "schedules",
			summary: "Queue a run now",
			rule:    gate.SignedIn, audit: trail.Ahead,
			params:    []string{"source", "period"},
			request:   noBody(),
			responses: []response{{202, jsonBody[schedule.Run](), "the queued run"}},
		},
		{
			method: "GET", path: "/v1/schedules/{name}/runs", handle: h.runs,
			id: "listScheduleRuns", tag: "schedules",
			summary: "List the open runs and the history, newest first",
			rule:    gate.SignedIn, audit: trail.Refusals,
			params:    pageParams(),
			request:   noBody(),
			responses: okJSON[api.Page[schedule.Run]]("a page of runs"),
		},
		{
			method: "GET", path: "/v1/schedules/{name}/runs/{id}", handle: h.run,
			id: "getScheduleRun", tag: "schedules",
			summary: "Get a run",
			rule:    gate.SignedIn, audit: trail.Refusals,
			request:   noBody(),
			responses: okJSON[schedule.Run]("the run"),
		},
		{
			method: "GET", path: "/v1/schedules/{name}/runs/{id}/finding", handle: h.finding,
			id: "getScheduleFinding", tag: "schedules",
			summary: "Get the query to which a notice links, and the keys of the new rows that the caller reads",
			rule:    gate.Needs(access.Select), audit: trail.Refusals,
			request:   noBody(),
			responses: okJSON[schedule.Finding]("what the run has found"),
		},
		{
			method: "GET", path: "/v1/tables/{t}/triggers", handle: h.triggers,
			id: "listTableTriggers", tag: "schedules",
			summary: "List the triggers by which the caller can schedule a query of a table",
			rule:    gate.Needs(access.Select), audit: trail.Refusals,
			request:   noBody(),
			responses: okJSON[triggersResponse]("the names of the triggers"),
		},
	}
}

func (h scheduleHandlers) list(w http.ResponseWriter, r *http.Request) error {
	key := func(v schedule.View) string { return v.Name }
	return writePage(w, r, slices.Values(h.schedules.List(r.Context())), key, asIs)
}

func writeSchedule(w http.ResponseWriter, status int, v schedule.View, err error) error {
	if err != nil {
		return err
	}
	w.Header().Set("ETag", v.ETag)
	return writeJSON(w, status, v)
}

func (h scheduleHandlers) get(w http.ResponseWriter, r *http.Request) error {
	v, err := h.schedules.Get(r.Context(), r.PathValue("name"))
	return writeSchedule(w, http.StatusOK, v, err)
}

func (h scheduleHandlers) put(w http.ResponseWriter, r *http.Request) error {
	var body struct {
		schedule.View        // so that the answer of a GET can be edited and sent back
		Dialect       string `json:"dialect"`
	}
	if err := readJSON(r, &body); err != nil {
		return err
	}

	old, _ := h.schedules.Get(r.Context(), r.PathValue("name")) // zero if it is new
	var err error
	if body.SQL, err = fixDialect(r, body.SQL, body.Dialect, old.SQL); err != nil {
		return err
	}

	v, created, err := h.schedules.Put(r.Context(), r.PathValue("name"), body.Spec, putOptionsOf(r))
	if created {
		return writeSchedule(w, http.StatusCreated, v, err)
	}
	return writeSchedule(w, http.StatusOK, v, err)
}

func (h scheduleHandlers) remove(w http.ResponseWriter, r *http.Request) error {
	return writeDone(w, h.schedules.Delete(r.Context(), r.PathValue("name"), preconditionOf(r)))
}

func (h scheduleHandlers) setPaused(paused bool) handlerFunc {
	return func(w http.ResponseWriter, r *http.Request) error {
		v, err := h.schedules.SetPaused(r.Context(), r.PathValue("name"), paused)
		return writeSchedule(w, http.StatusOK, v, err)
	}
}

func (h scheduleHandlers) runNow(w http.ResponseWriter, r *http.Request) error {
	name, q := r.PathValue("name"), paramsOf(r)
	run, err := h.schedules.RunNow(r.Context(), name, q.text("source"), q.text("period"))
	if err != nil {
		return err
	}
	w.Header().Set("Location", "/v1/schedules/"+name+"/runs/"+run.ID)
	return writeJSON(w, http.StatusAccepted, run)
}

func (h scheduleHandlers) runs(w http.ResponseWriter, r *http.Request) error {
	runs, err := h.schedules.Runs(r.Context(), r.PathValue("name"))
	if err != nil {
		return err
	}
	return writePage(w, r, slices.Values(runs), func(run schedule.Run) string { return run.ID }, asIs)
}

func (h scheduleHandlers) run(w http.ResponseWriter, r *http.Request) error {
	runs, err := h.schedules.Runs(r.Context(), r.PathValue("name"))
	if err != nil {
		return err
	}

	i := slices.IndexFunc(runs, func(run schedule.Run) bool { return run.ID == r.PathValue("id") })
	if i < 0 {
		return errs.New(errs.NotFound, "unknown-run", "the schedule's history has no run %.70q", r.PathValue("id"))
	}
	return writeJSON(w, http.StatusOK, runs[i])
}

func (h scheduleHandlers) finding(w http.ResponseWriter, r *http.Request) error {
	finding, err := h.schedules.Finding(r.Context(), r.PathValue("name"), r.PathValue("id"))
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, finding)
}

func (h scheduleHandlers) triggers(w http.ResponseWriter, r *http.Request) error {
	_, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, triggersResponse{h.schedules.Triggers(r.Context(), t)})
}

func (m *metrics) registerScheduleMetrics(s Schedules) {
	for _, c := range []struct{ key, name, help string }{
		{"schedules failing", "assay_schedules_failing", "Schedules whose latest attempt failed."},
		{"summaries failing", "assay_summaries_failing", "Materialized views whose automatic refresh fails."},
		{"summaries behind", "assay_summaries_behind", "Materialized views that are behind their tables."},
	} {
		m.gauge(c.name, c.help, func() float64 { return s.Metric(c.key) })
	}

	byOutcome := func(key, name, help string, outcomes ...string) {
		for _, outcome := range outcomes {
			opts := prometheus.CounterOpts{Name: name, Help: help, ConstLabels: prometheus.Labels{"outcome": outcome}}
			m.registry.MustRegister(prometheus.NewCounterFunc(opts, func() float64 { return s.Metric(key + outcome) }))
		}
	}
	byOutcome("run ", "assay_schedule_runs_total", "Attempts at scheduled runs on this node, by outcome.",
		schedule.Succeeded, schedule.Retrying, schedule.Failed)
	byOutcome("refresh ", "assay_view_refreshes_total", "Automatic refreshes on this node, by outcome.",
		schedule.Succeeded, schedule.Failed)
}
