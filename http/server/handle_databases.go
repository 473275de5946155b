package server

import (
	"net/http"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

// databaseHandlers serves databases and storage quotas.
type databaseHandlers struct {
	catalog Catalog
	access  *access.Store
}

func (h databaseHandlers) routes() []route {
	return []route{
		{
			method: "GET", path: "/v1/databases", handle: paginated(h.list),
			id: "listDatabases", tag: "tables",
			summary: "List the databases in which the caller has a right",
			rule:    gate.SignedIn, audit: trail.Refusals,
			params:    pageParams(),
			request:   noBody(),
			responses: okJSON[api.Page[api.Database]]("a page of databases"),
		},
		{
			method: "POST", path: "/v1/databases", handle: h.create,
			id: "createDatabase", tag: "tables",
			summary: "Create a database",
			rule:    gate.Needs(access.Administer), audit: trail.Urgent,
			request:   jsonBody[api.NewDatabase](),
			responses: []response{{201, jsonBody[api.Database](), "the database"}},
		},
		{
			method: "GET", path: "/v1/databases/{name}", handle: h.get,
			id: "getDatabase", tag: "tables",
			summary: "Get a database with its storage quota",
			rule:    gate.SignedIn, audit: trail.Refusals,
			request:   noBody(),
			responses: okJSON[api.Database]("the database"),
		},
		{
			method: "DELETE", path: "/v1/databases/{name}", handle: h.drop,
			id: "dropDatabase", tag: "tables",
			summary: "Drop a database with its tables, views and grants",
			rule:    gate.Needs(access.Administer), audit: trail.Ahead,
			request:   noBody(),
			responses: []response{{204, noBody(), "dropped"}},
		},
		{
			method: "GET", path: "/v1/quotas", handle: paginated(h.listQuotas),
			id: "listQuotas", tag: "tables",
			summary: "List the storage quotas of databases and sources, with their use",
			rule:    gate.SignedIn, audit: trail.Refusals,
			params:    pageParams(),
			request:   noBody(),
			responses: okJSON[api.Page[api.StorageQuota]]("a page of quotas"),
		},
		{
			method: "PUT", path: "/v1/quotas", handle: h.setQuota,
			id: "setQuota", tag: "tables",
			summary: "Set or remove the storage quota of one database or source",
			rule:    gate.Needs(access.Administer), audit: trail.Urgent,
			request:   jsonBody[api.QuotaChange](),
			responses: okJSON[api.QuotaChange]("the quota"),
		},
	}
}

func (h databaseHandlers) list(r *http.Request) (items []keyedItem) {
	for _, name := range callerOf(r).Databases(h.catalog.Snapshot()) {
		items = append(items, keyedItem{name, h.describe(r, name)})
	}
	return items
}

func (h databaseHandlers) get(w http.ResponseWriter, r *http.Request) error {
	name := r.PathValue("name")
	if !callerOf(r).SeesDatabase(h.catalog.Snapshot(), name) {
		return catalog.ErrUnknownDatabase(name)
	}
	return writeJSON(w, http.StatusOK, h.describe(r, name))
}

func (h databaseHandlers) create(w http.ResponseWriter, r *http.Request) error {
	var req api.NewDatabase
	if err := readAccountJSON(r, &req); err != nil {
		return err
	}
	create := func(e *access.Edit) error { return e.CreateDatabase(req.Name, req.MaxStorageBytes) }
	if err := h.access.Update(r.Context(), create); err != nil {
		return err
	}
	return writeJSON(w, http.StatusCreated, h.describe(r, req.Name))
}

func (h databaseHandlers) drop(w http.ResponseWriter, r *http.Request) error {
	drop := func(e *access.Edit) error { return e.DropDatabase(r.PathValue("name")) }
	return writeDone(w, h.access.If(conditionOf(r)).Update(r.Context(), drop))
}

func (h databaseHandlers) describe(r *http.Request, name string) (v api.Database) {
	snap := h.catalog.Snapshot()
	v.Name, v.MaxStorageBytes = strings.ToLower(name), snap.MaxBytes(catalog.DatabaseQuota(name))
	if uses := callerOf(r).StorageUse(snap, name); len(uses) > 0 && uses[0].Source == "" {
		v.Storage = new(showUsage(uses[0].Usage))
	}
	return v
}

func (h databaseHandlers) listQuotas(r *http.Request) (items []keyedItem) {
	snap := h.catalog.Snapshot()
	for _, name := range callerOf(r).Databases(snap) {
		for _, u := range callerOf(r).StorageUse(snap, name) {
			v := api.StorageQuota{Database: name, Source: u.Source, StorageUse: showUsage(u.Usage)}
			v.MaxStorageBytes = u.MaxBytes
			items = append(items, keyedItem{name + "/" + u.Source, v})
		}
	}
	return items
}

func (h databaseHandlers) setQuota(w http.ResponseWriter, r *http.Request) error {
	var req api.QuotaChange
	if err := readAccountJSON(r, &req); err != nil {
		return err
	}
	if (req.Database == "") == (req.Source == "") || req.MaxStorageBytes == nil {
		return errs.New(errs.Invalid, "bad-limit", "a quota needs max_storage_bytes, and either a database or a source")
	}

	err := h.access.If(conditionOf(r)).Update(r.Context(), func(e *access.Edit) error {
		if req.Source != "" {
			return e.SetSourceQuota(req.Source, *req.MaxStorageBytes)
		}
		return e.SetDatabaseQuota(req.Database, *req.MaxStorageBytes)
	})
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, req)
}

func showUsage(u catalog.Usage) api.StorageUse {
	return api.StorageUse{UsedBytes: u.Total(), LiveBytes: u.Live, HeldBytes: u.Held, RetainedBytes: u.Retained}
}
