package server

import (
	"cmp"
	"net/http"
	"time"

	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/ingest/lifecycle"
)

// lifecycleHandlers serves how long a table keeps its periods.
type lifecycleHandlers struct {
	catalog Catalog
	node    Node
}

func (h lifecycleHandlers) routes() []route {
	return []route{
		{
			method: "GET", path: "/v1/tables/{t}/lifecycle", handle: h.get,
			id: "getLifecycle", tag: "tables",
			summary: "Show which periods are on disk and which are cold",
			rule:    gate.SeesWholeTable, audit: trail.Refusals,
			request:   noBody(),
			responses: okJSON[lifecycle.Report]("the limits and the periods"),
		},
		{
			method: "PUT", path: "/v1/tables/{t}/lifecycle", handle: h.put,
			id: "putLifecycle", tag: "tables",
			summary: "Set how many periods stay on disk, and how many are kept at all",
			rule:    gate.ManagesWholeTable, audit: trail.Ahead,
			params:    []string{"dry_run", "confirm"},
			request:   jsonBody[lifecycle.Limits](),
			responses: okJSON[lifecycle.Report]("the limits, and what they make of each period"),
		},
	}
}

func (h lifecycleHandlers) get(w http.ResponseWriter, r *http.Request) error {
	snap, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}
	rule, err := lifecycle.Of(snap, t.ID)
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, lifecycle.Survey(snap, t.ID, rule, time.Now()))
}

// put replaces both limits.
func (h lifecycleHandlers) put(w http.ResponseWriter, r *http.Request) error {
	snap, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}
	q := stateOf(r).params
	dryRun := q.flag("dry_run")
	var limits lifecycle.Limits
	if err := cmp.Or(q.err, readJSON(r, &limits)); err != nil {
		return err
	}
	if limits.LocalPeriods != nil {
		if err := h.node.CheckTiering(); err != nil {
			return err
		}
	}

	var report *lifecycle.Report
	if dryRun {
		_, report, err = lifecycle.Propose(snap, t, limits, time.Now())
	} else {
		report, err = lifecycle.Set(r.Context(), conditionOf(r).On(h.catalog), t, limits, q.text("confirm"))
	}
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, report)
}
