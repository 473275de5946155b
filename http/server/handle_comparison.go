package server

import (
	"net/http"

	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/node/comparison"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
)

// comparisonHandlers serves each hospital's figures beside those of all.
type comparisonHandlers struct {
	catalog   Catalog
	access    *access.Store
	engine    Engine
	schedules Schedules
}

func (h comparisonHandlers) routes() []route {
	return []route{
		{
			method: "GET", path: "/v1/tables/{t}/comparison", handle: h.get,
			id: "getComparison", tag: "studies",
			summary: "Get a hospital's figures beside the quartiles over all hospitals",
			rule:    gate.SeesTable, audit: trail.Delegated,
			params:    []string{"source", "period"},
			request:   noBody(),
			responses: okJSON[comparison.Report]("one period"),
		},
		{
			method: "PUT", path: "/v1/tables/{t}/comparison", handle: h.toggle,
			id: "startComparison", tag: "studies",
			summary: "Compare the hospitals whenever a period is complete",
			rule:    gate.Manages, audit: trail.Ahead,
			request:   noBody(),
			responses: []response{{204, noBody(), "switched on"}},
		},
		{
			method: "DELETE", path: "/v1/tables/{t}/comparison", handle: h.toggle,
			id: "stopComparison", tag: "studies",
			summary: "Stop comparing the hospitals",
			rule:    gate.Manages, audit: trail.Ahead,
			request:   noBody(),
			responses: []response{{204, noBody(), "switched off"}},
		},
	}
}

func (h comparisonHandlers) get(w http.ResponseWriter, r *http.Request) error {
	snap, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}
	if !h.schedules.Compares(t) {
		return errs.New(errs.Conflict, "no-comparison", "the hospitals of table %q are not compared", t.Name).
			WithHint("a steward can switch that on with assay comparison on")
	}
	c := comparison.Comparer{Snap: snap, Table: t, Access: h.access, Run: runnerOf(r, h.engine)}
	report, err := c.Report(r.Context(), paramsOf(r).text("period"), paramsOf(r).text("source"))
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, report)
}

func (h comparisonHandlers) toggle(w http.ResponseWriter, r *http.Request) error {
	_, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}
	return writeDone(w, h.schedules.SetComparison(r.Context(), t, r.Method == http.MethodPut))
}
