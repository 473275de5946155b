package server

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/raft/saved"
)

// savedHandlers serves saved charts and short links.
type savedHandlers struct{ store saved.Store }

func (h savedHandlers) routes() []route {
	return []route{
		{
			method: "GET", path: "/v1/saved", handle: h.list, params: pageParams(),
			id: "listSaved", tag: "queries", summary: "List the caller's saved charts",
			responses: okJSON("a page of charts"), output: api.Page[saved.Query]{},
		},
		{
			method: "POST", path: "/v1/saved", handle: h.add, accepts: []string{jsonMedia}, input: saved.NewQuery{},
			id: "createSaved", tag: "queries", summary: "Save a query as a chart or, without a title, as a short link",
			responses: []response{{201, jsonMedia, "the saved query"}}, output: saved.Query{},
		},
		{
			method: "GET", path: "/v1/saved/{id}", handle: h.get,
			id: "getSaved", tag: "queries", summary: "Get a saved query",
			responses: okJSON("the saved query"), output: saved.Query{},
		},
		{
			method: "DELETE", path: "/v1/saved/{id}", handle: h.remove,
			id: "deleteSaved", tag: "queries", summary: "Delete a saved query",
			responses: []response{{204, "", "deleted"}},
		},
	}
}

func (h savedHandlers) list(w http.ResponseWriter, r *http.Request) error {
	key := func(q saved.Query) string { return fmt.Sprint(q.CreatedAt.UnixNano(), q.ID) }
	return writePage(w, r, slices.Values(h.store.Charts(r.Context())), key, asIs)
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
	return writeJSON(w, http.StatusOK, q)
}

func (h savedHandlers) remove(w http.ResponseWriter, r *http.Request) error {
	if err := h.store.Delete(r.Context(), r.PathValue("id")); err != nil {
		return err
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}
