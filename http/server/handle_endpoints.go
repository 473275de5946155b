package server

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/auth"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/planner/endpoint"
	"github.com/assaydb/assay/raft/access"
	savedjson "github.com/assaydb/assay/raft/jsontypes/saved"
	"github.com/assaydb/assay/raft/platform"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
)

// endpointHandlers serves stored queries that have a URL.
type endpointHandlers struct {
	auth  *auth.Service
	store saved.Definitions[savedjson.Endpoint]
	sql   sqlHandlers
}

func endpointCaller(r *http.Request, store *access.Store) endpoint.Caller {
	return endpoint.Caller{Rights: store.Rights(r.Context()), Snap: store.Catalog().Snapshot()}
}

func (h endpointHandlers) routes() []route {
	return []route{
		{
			method: "GET", path: "/v1/endpoints", handle: h.list,
			id: "listEndpoints", tag: "endpoints",
			summary: "List the endpoints that the caller may run",
			rule:    gate.SignedIn, audit: trail.Refusals,
			endpointTokens: true,
			params:         pageParams(),
			request:        noBody(),
			responses:      okJSON[api.Page[api.Endpoint]]("a page of endpoints"),
		},
		{
			method: "GET", path: "/v1/endpoints/{name}", handle: h.get,
			id: "getEndpoint", tag: "endpoints",
			summary: "Get the definition of an endpoint",
			rule:    gate.SignedIn, audit: trail.Refusals,
			endpointTokens: true,
			request:        noBody(),
			responses:      okJSON[api.Endpoint]("the endpoint"),
		},
		{
			method: "PUT", path: "/v1/endpoints/{name}", handle: h.put,
			id: "putEndpoint", tag: "endpoints",
			summary: "Create or replace an endpoint",
			rule:    gate.Needs(access.Select), audit: trail.Ahead,
			headers: []string{"If-Match", "If-None-Match"},
			params:  []string{"dialect"},
			request: jsonBody[savedjson.Endpoint](),
			responses: []response{
				{200, jsonBody[api.Endpoint](), "it was replaced"}, {201, jsonBody[api.Endpoint](), "it was created"},
			},
		},
		{
			method: "DELETE", path: "/v1/endpoints/{name}", handle: h.remove,
			id: "deleteEndpoint", tag: "endpoints",
			summary: "Delete an endpoint and its grants",
			rule:    gate.SignedIn, audit: trail.Urgent,
			headers:   []string{"If-Match"},
			request:   noBody(),
			responses: []response{{204, noBody(), "deleted"}},
		},
		h.runRoute(),
	}
}

// runnableEndpoints lists the caller's endpoints.
func runnableEndpoints(r *http.Request, store saved.Definitions[savedjson.Endpoint]) []endpoint.Definition {
	caller := endpointCaller(r, store.Access)
	return slices.DeleteFunc(store.List(r.Context()), func(d endpoint.Definition) bool {
		return endpoint.CanRun(callerOf(r).Rights, d) != nil || endpoint.CheckParameters(caller, d) != nil
	})
}

func (h endpointHandlers) list(w http.ResponseWriter, r *http.Request) error {
	key := func(d endpoint.Definition) string { return strings.ToLower(d.Name) }
	show := func(d endpoint.Definition) any { return showEndpoint(endpointCaller(r, h.store.Access), d) }
	return writePage(w, r, slices.Values(runnableEndpoints(r, h.store)), key, show)
}

func (h endpointHandlers) get(w http.ResponseWriter, r *http.Request) error {
	d, err := h.auth.Endpoint(r.Context(), r.PathValue("name"))
	if err != nil {
		return err
	}
	if err := endpoint.CheckParameters(endpointCaller(r, h.store.Access), d); err != nil {
		return err
	}
	return h.write(w, r, http.StatusOK, d)
}

func (h endpointHandlers) put(w http.ResponseWriter, r *http.Request) error {
	var body struct {
		api.Endpoint
		Dialect string `json:"dialect"`
	}
	if err := readJSON(r, &body); err != nil {
		if e := errs.As(err); e != nil && e.Code == errcode.BadJSON {
			return e.WithHint("the fields are sql, description, run_as, database, tz, dialect and parameters; " +
				"those of a parameter are name, type, description, default, allowed and list")
		}
		return err
	}

	def := body.Endpoint.Endpoint
	old, _ := h.auth.Endpoint(r.Context(), r.PathValue("name")) // zero if it is new
	var err error
	if def.SQL, err = fixDialect(r, def.SQL, body.Dialect, old.Body.SQL); err != nil {
		return err
	}
	snap := h.store.Access.Catalog().Snapshot()
	if def.Zone, err = platform.ZoneToSave(snap, def.Zone, old.Body.Zone, old.Version > 0); err != nil {
		return err
	}
	options := putOptionsOf(r)
	if options.Study, err = h.check(r, &def); err != nil {
		return err
	}

	d, created, err := h.store.Put(r.Context(), r.PathValue("name"), def, options)
	if err != nil {
		return err
	}
	if created {
		return h.write(w, r, http.StatusCreated, d)
	}
	return h.write(w, r, http.StatusOK, d)
}

// check validates an endpoint with its owner's rights if it runs with those, and otherwise with the caller's.
func (h endpointHandlers) check(r *http.Request, e *savedjson.Endpoint) (access.StudyRef, error) {
	check := func(ctx context.Context) (access.StudyRef, error) { return endpoint.Check(ctx, h.sql.engine, e) }
	if e.RunAs == savedjson.RunAsOwner {
		return h.store.TryAsOwner(r.Context(), r.PathValue("name"), putOptionsOf(r), check)
	}
	_, err := check(r.Context())
	return "", err
}

func (h endpointHandlers) remove(w http.ResponseWriter, r *http.Request) error {
	return writeDone(w, h.store.Delete(r.Context(), r.PathValue("name"), preconditionOf(r)))
}

func (h endpointHandlers) write(w http.ResponseWriter, r *http.Request, status int, d endpoint.Definition) error {
	w.Header().Set("ETag", d.ETag())
	return writeJSON(w, status, showEndpoint(endpointCaller(r, h.store.Access), d))
}

func showEndpoint(caller endpoint.Caller, d endpoint.Definition) api.Endpoint {
	view := api.Endpoint{
		Name: d.Name, Endpoint: d.Body, URL: endpointPrefix + d.Name + ".json",
		Owner: d.Owner.Name, Version: d.Version, CreatedAt: d.CreatedAt, UpdatedAt: d.UpdatedAt,
	}
	if d.Body.RunAs == savedjson.RunAsOwner {
		view.Study = d.Owner.Study.Name()
	}
	if d.ManagedBy(caller.Rights) {
		view.GrantedTo = caller.Policy().DefinitionGrantees(d.DefinitionRef)
	} else if endpoint.Conceals(caller, d) {
		view.SQL, view.Database = "", ""
	}
	return view
}
