package server

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/planner/naming"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/saved"
)

// savedHandlers serves saved charts and short links.
type savedHandlers struct{ store saved.Store }

func (h savedHandlers) routes() []route {
	return []route{
		{
			method: "GET", path: "/v1/saved", handle: h.list,
			id: "listSaved", tag: "queries",
			summary: "List the caller's saved charts",
			rule:    gate.Needs(access.Select), audit: trail.Refusals,
			params:    pageParams(),
			request:   noBody(),
			responses: okJSON[api.Page[saved.Query]]("a page of charts"),
		},
		{
			method: "POST", path: "/v1/saved", handle: h.add,
			id: "createSaved", tag: "queries",
			summary: "Save a query as a chart or, without a title, as a short link",
			rule:    gate.Needs(access.Select), audit: trail.Ahead,
			request:   jsonBody[saved.NewQuery](),
			responses: []response{{201, jsonBody[saved.Query](), "the saved query"}},
		},
		{
			method: "GET", path: "/v1/saved/{id}", handle: h.get,
			id: "getSaved", tag: "queries",
			summary: "Get a saved query",
			rule:    gate.Needs(access.Select), audit: trail.Refusals,
			request:   noBody(),
			responses: okJSON[saved.Query]("the saved query"),
		},
		{
			method: "DELETE", path: "/v1/saved/{id}", handle: h.remove,
			id: "deleteSaved", tag: "queries",
			summary: "Delete a saved query",
			rule:    gate.Needs(access.Select), audit: trail.Ahead,
			request:   noBody(),
			responses: []response{{204, noBody(), "deleted"}},
		},
	}
}

func (h savedHandlers) list(w http.ResponseWriter, r *http.Request) error {
	key := func(q saved.Query) string { return fmt.Sprint(q.CreatedAt.UnixNano(), q.ID) }
	charts, err := h.store.Charts(r.Context())
	if err != nil {
		return err
	}
	return writePage(w, r, slices.Values(charts), key, asIs)
}

func (h savedHandlers) add(w http.ResponseWriter, r *http.Request) error {
	var body saved.NewQuery
	if err := readJSON(r, &body); err != nil {
		return err
	}

	q, err := h.store.Add(r.Context(), body)
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusCreated, q)
}

func (h savedHandlers) get(w http.ResponseWriter, r *http.Request) error {
	q, err := h.store.Get(r.PathValue("id"))
	if err != nil {
		return err
	}

	reader := naming.Reader{Snap: h.store.Snapshot(), Rights: callerOf(r).Rights}
	text := naming.Text{SQL: q.SQL, Params: naming.SingleValues(q.Params)}
	if !h.store.IsOwn(r.Context(), q.ID) && len(reader.Patients(text)) > 0 {
		return naming.ErrWithheld("this query")
	}
	return writeJSON(w, http.StatusOK, q)
}

func (h savedHandlers) remove(w http.ResponseWriter, r *http.Request) error {
	return writeDone(w, h.store.Delete(r.Context(), r.PathValue("id")))
}
