package server

import (
	"net/http"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
)

// sortHandlers serves the order of a table's stored rows.
type sortHandlers struct {
	catalog  Catalog
	rewriter Rewriter
	jobs     Jobs
}

func (h sortHandlers) routes() []route {
	return []route{{
		method: "GET", path: "/v1/tables/{t}/sort", handle: h.status,
		id: "getSortStatus", tag: "tables",
		summary: "Tell which sort key suits a table, and whether its segments have the one that it names",
		rule:    gate.Manages, audit: trail.Refusals,
		request:   noBody(),
		responses: []response{{200, jsonBody[api.SortStatus](), "the status"}},
	}, {
		method: "POST", path: "/v1/tables/{t}/sort", handle: h.start,
		id: "sortTable", tag: "tables",
		summary: "Rewrite the segments that are not in the order of the sort key",
		rule:    gate.Manages, audit: trail.Ahead,
		request:   noBody(),
		responses: []response{{202, jsonBody[jobResponse](), "the job"}},
	}}
}

func (h sortHandlers) status(w http.ResponseWriter, r *http.Request) error {
	t, err := callerOf(r).Table(r.PathValue("t"))
	if err != nil {
		return err
	}

	snap := h.catalog.Snapshot()
	var status api.SortStatus
	if t.IsAttached() || catalog.IsComputed(t) {
		return writeJSON(w, http.StatusOK, status)
	}
	if m := visibleMeasure(r, snap, t); m != nil && len(t.SortBy) == 0 {
		status.Recommended = measure.SortKey(m.Test, m.Time)
	}
	if len(t.SortBy) > 0 {
		for seg := range snap.Segments(t.ID) {
			if status.Unsorted = catalog.PredatesSortKey(t, seg); status.Unsorted {
				break
			}
		}
	}
	return writeJSON(w, http.StatusOK, status)
}

func (h sortHandlers) start(w http.ResponseWriter, r *http.Request) error {
	t, err := callerOf(r).Table(r.PathValue("t"))
	if err != nil {
		return err
	}
	spec, err := h.rewriter.SortSpec(r.Context(), t)
	if err != nil {
		return err
	}
	return startInPieces(w, r, h.jobs, spec, t.ID)
}
