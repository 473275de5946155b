package server

import (
	"net/http"

	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/ingest/check"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/tables"
)

// checkHandlers serves the checks that compare a delivery with the previous period.
type checkHandlers struct {
	catalog Catalog
}

func (h checkHandlers) routes() []route {
	return []route{
		{
			method: "GET", path: "/v1/tables/{t}/checks", handle: h.get,
			id: "getChecks", tag: "slots",
			summary: "Get the declared checks, which compare a delivery with the previous period",
			rule:    gate.SeesTable, audit: trail.Refusals,
			request:   noBody(),
			responses: okJSON[checksResponse]("the checks"),
		},
		{
			method: "PUT", path: "/v1/tables/{t}/checks", handle: h.put,
			id: "putChecks", tag: "slots",
			summary: "Declare checks that hold a delivery, beyond the findings of every table",
			rule:    gate.Manages, audit: trail.Ahead,
			request:   jsonBody[check.Checks](),
			responses: okJSON[checksResponse]("the checks"),
		},
		{
			method: "DELETE", path: "/v1/tables/{t}/checks", handle: deleteDocument(h.catalog, check.ChecksKind),
			id: "deleteChecks", tag: "slots",
			summary: "Remove the declared checks",
			rule:    gate.Manages, audit: trail.Ahead,
			request:   noBody(),
			responses: []response{{204, noBody(), "reset"}},
		},
	}
}

// checksResponse is a table's checks, and whether they are the defaults.
type checksResponse struct {
	check.Checks
	Default bool `json:"default"`
}

func (h checkHandlers) get(w http.ResponseWriter, r *http.Request) error {
	snap, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}

	c, own, err := check.Of(snap, t.ID)
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, checksResponse{c, !own})
}

// put replaces the checks. An omitted field declares nothing.
func (h checkHandlers) put(w http.ResponseWriter, r *http.Request) error {
	_, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}

	var c check.Checks
	if err := readJSON(r, &c); err != nil {
		return err
	}

	if err := c.Validate(); err != nil {
		return err
	}

	doc := catalog.Document{Kind: check.ChecksKind, Table: t.ID, Body: c.Body()}
	if err := tables.PutDocument(r.Context(), conditionOf(r).On(h.catalog), doc); err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, checksResponse{c, c == check.Checks{}})
}

// deleteDocument returns a handler that deletes a table's document of the given kind.
func deleteDocument(cat Catalog, kind string) handlerFunc {
	return func(w http.ResponseWriter, r *http.Request) error {
		_, t, err := tableOf(cat, r)
		if err != nil {
			return err
		}

		return writeDone(w, tables.DeleteDocument(r.Context(), conditionOf(r).On(cat), kind, t.ID, ""))
	}
}
