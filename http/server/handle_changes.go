package server

import (
	"net/http"
	"slices"
	"time"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
)

// changeHandlers serves the history of DELETE and UPDATE statements.
type changeHandlers struct {
	catalog  Catalog
	rewriter Rewriter
}

func (h changeHandlers) routes() []route {
	return []route{
		{
			method: "GET", path: "/v1/tables/{t}/changes", handle: h.list,
			id: "listChanges", tag: "deliveries",
			summary: "List DELETE and UPDATE statements, newest first",
			rule:    gate.SeesWholeTable, audit: trail.Ahead,
			params:    pageParams(),
			request:   noBody(),
			responses: okJSON[api.Page[api.Change]]("a page of changes"),
		},
		{
			method: "GET", path: "/v1/changes/{id}", handle: h.get,
			id: "getChange", tag: "deliveries",
			summary: "Get a change: author, time, row count and affected deliveries",
			rule:    gate.SignedIn, audit: trail.Ahead,
			request:   noBody(),
			responses: okJSON[api.Change]("the change"),
		},
		{
			method: "POST", path: "/v1/changes/{id}/revert", handle: withChoices(h.revert),
			id: "revertChange", tag: "deliveries",
			summary: "Undo a DELETE or UPDATE statement",
			rule:    gate.Needs(access.Delete, access.Update, access.Manage), audit: trail.Ahead,
			params:    []string{"approve_reused", "mix_up"},
			request:   noBody(),
			responses: okJSON[api.Change]("the change"),
		},
	}
}

func (h changeHandlers) list(w http.ResponseWriter, r *http.Request) error {
	snap, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}

	all := snap.Changes(t.ID)
	slices.Reverse(all)

	key := func(c catalog.Change) string { return c.ID.String() }
	return writePage(w, r, slices.Values(all), key, func(c catalog.Change) any { return describeChange(r, snap, &c) })
}

func (h changeHandlers) get(w http.ResponseWriter, r *http.Request) error {
	id, err := pathID(r)
	if err != nil {
		return err
	}

	c, err := callerOf(r).Change(id)
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, describeChange(r, h.catalog.Snapshot(), c))
}

func (h changeHandlers) revert(w http.ResponseWriter, r *http.Request, choices txn.Choices) error {
	id, err := pathID(r)
	if err != nil {
		return err
	}

	c, err := h.rewriter.RevertChange(r.Context(), id, choices)
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, describeChange(r, h.catalog.Snapshot(), c))
}

func describeChange(r *http.Request, snap *catalog.Snapshot, c *catalog.Change) api.Change {
	v := api.Change{
		ID:         c.ID,
		Kind:       c.Kind,
		State:      "live",
		Statement:  planner.ChangeText(c),
		By:         c.By,
		At:         time.UnixMicro(c.At).UTC(),
		Rows:       c.Rows,
		Index:      callerOf(r).Index(c.Index),
		Deliveries: []api.ChangedDelivery{},
	}
	if t, ok := snap.TableByID(c.Table); ok {
		v.Table = t.Name
	}

	if c.Reverted != 0 {
		v.State = "reverted"
	}

	for _, d := range snap.ChangedBy(c.ID) {
		v.Deliveries = append(v.Deliveries, api.ChangedDelivery{
			ID:       d.ID,
			Replaced: d.Replaced,
			State:    describeDelivery(v.Table, snap, d).State,
		})
	}
	return v
}
