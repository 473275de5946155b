package server

import (
	"context"
	"net/http"

	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/node/dictionary"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/cohort"
	"github.com/assaydb/assay/raft/tables"
)

// dictionaryHandlers serves what the platform has, and what stewards have written about it.
type dictionaryHandlers struct {
	catalog Catalog
	engine  Engine
}

type dictionaryResponse struct {
	Tables []dictionary.Table `json:"tables"`
}

func (h dictionaryHandlers) routes() []route {
	return []route{
		{
			method: "GET", path: "/v1/dictionary", handle: h.search,
			id: "searchDictionary", tag: "studies",
			summary: "Find tables, columns and tests by name",
			rule:    gate.SignedIn, audit: trail.Delegated,
			params:    []string{"q", "table"},
			request:   noBody(),
			responses: okJSON[dictionaryResponse]("the entries that match"),
		},
		{
			method: "GET", path: "/v1/tables/{t}/dictionary", handle: h.get,
			id: "getDictionaryEntry", tag: "tables",
			summary: "Get the comments of a table, and whether its entry is open",
			rule:    gate.ManagesWholeTable, audit: trail.Refusals,
			request:   noBody(),
			responses: okJSON[tables.Entry]("the entry"),
		},
		{
			method: "PUT", path: "/v1/tables/{t}/dictionary", handle: h.put,
			id: "putDictionaryEntry", tag: "tables",
			summary: "Replace the comments of a table, and open or close its entry",
			rule:    gate.ManagesWholeTable, audit: trail.Ahead,
			request:   jsonBody[tables.Entry](),
			responses: okJSON[tables.Entry]("the entry"),
		},
	}
}

// runnerOf returns what runs statements within the limits of a request's caller.
func runnerOf(r *http.Request, engine Engine) planner.Runner {
	return planner.Runner(func(ctx context.Context, req *planner.Request) (*planner.Result, error) {
		req.Principal.Name = principalOf(r)
		return stateOf(r).account.Query(ctx, engine, req)
	}).InUTC()
}

func readerOf(r *http.Request, cat Catalog) cohort.Reader {
	return cohort.Reader{Snap: cat.Snapshot(), Rights: callerOf(r).Rights}
}

func (h dictionaryHandlers) search(w http.ResponseWriter, r *http.Request) error {
	d, q := dictionary.Dictionary{Reader: readerOf(r, h.catalog), Run: runnerOf(r, h.engine)}, paramsOf(r)
	return writeJSON(w, http.StatusOK, dictionaryResponse{d.Search(r.Context(), q.text("table"), q.text("q"))})
}

func (h dictionaryHandlers) get(w http.ResponseWriter, r *http.Request) error {
	snap, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}
	entry, err := tables.EntryOf(snap, t)
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, entry)
}

func (h dictionaryHandlers) put(w http.ResponseWriter, r *http.Request) error {
	_, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}
	var entry tables.Entry
	if err := readJSON(r, &entry); err != nil {
		return err
	}
	if err := dictionary.CheckOpening(readerOf(r, h.catalog), t, entry); err != nil {
		return err
	}
	if err := tables.PutEntry(r.Context(), conditionOf(r).On(h.catalog), t, entry); err != nil {
		return err
	}
	return h.get(w, r)
}
