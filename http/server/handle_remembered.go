package server

import (
	"net/http"
	"slices"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/schema"
)

// rememberedHandlers serves the columns that senders have confirmed with remember=1.
type rememberedHandlers struct {
	catalog Catalog
}

// rememberedResponse is what one source has confirmed, newest first.
type rememberedResponse struct {
	Table   string               `json:"table"`
	Source  string               `json:"source"`
	Headers []profile.Remembered `json:"headers"`
}

func (h rememberedHandlers) routes() []route {
	return []route{
		{
			method: "GET", path: "/v1/tables/{t}/remembered-columns", handle: h.list,
			id: "listRememberedColumns", tag: "load",
			summary: "List the columns that sources have confirmed for their headers",
			rule:    gate.SeesTable, audit: trail.Refusals,
			params:    pageParams(),
			request:   noBody(),
			responses: okJSON[api.Page[rememberedResponse]]("a page of sources"),
		},
		{
			method: "DELETE", path: "/v1/tables/{t}/remembered-columns/{source}", handle: h.forget,
			id: "forgetColumns", tag: "load",
			summary: "Forget the columns that a source has confirmed",
			rule:    gate.SeesTable, audit: trail.Ahead,
			request:   noBody(),
			responses: []response{{204, noBody(), "forgotten"}},
		},
	}
}

// mayHandleColumns admits the table's managers and the source's senders. A header names fields that never reach the
// table, so its readers have no claim to it.
func mayHandleColumns(c permit.Caller, t *schema.Table, source string) error {
	if c.CanOn(access.Manage, t) == nil {
		return nil
	}
	return c.CanSource(access.Load, t, source)
}

func (h rememberedHandlers) list(w http.ResponseWriter, r *http.Request) error {
	snap, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}

	var all []rememberedResponse
	for _, d := range snap.Documents(profile.RememberedKind, t.ID) {
		if mayHandleColumns(callerOf(r), t, d.Name) != nil {
			continue
		}
		headers, err := profile.DecodeRemembered(d.Body)
		if err != nil {
			return err
		}
		all = append(all, rememberedResponse{t.Name, d.Name, headers})
	}
	return writePage(w, r, slices.Values(all), func(v rememberedResponse) string { return v.Source }, asIs)
}

func (h rememberedHandlers) forget(w http.ResponseWriter, r *http.Request) error {
	_, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}
	source := r.PathValue("source")
	if err := mayHandleColumns(callerOf(r), t, source); err != nil {
		return err
	}
	return writeDone(w, tables.DeleteDocument(r.Context(), h.catalog, profile.RememberedKind, t.ID, source))
}
