package server

import (
	"net/http"
	"slices"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/planner/dashboard"
	"github.com/assaydb/assay/planner/naming"
	"github.com/assaydb/assay/raft/access"
	savedjson "github.com/assaydb/assay/raft/jsontypes/saved"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
)

// dashboardHandlers serves the definitions of dashboards. Their cards run as ordinary background queries.
type dashboardHandlers struct {
	store   saved.Dashboards
	catalog Catalog
	engine  Engine
}

type storedDashboard = saved.Definition[savedjson.Dashboard]

func (h dashboardHandlers) routes() []route {
	return []route{
		{
			method: "GET", path: "/v1/dashboards", handle: h.list,
			id: "listDashboards", tag: "dashboards",
			summary: "List the dashboards that the caller may open",
			rule:    gate.Needs(access.Select), audit: trail.Refusals,
			params:    pageParams(),
			request:   noBody(),
			responses: okJSON[api.Page[api.Dashboard]]("a page of dashboards"),
		},
		{
			method: "GET", path: "/v1/dashboards/{name}", handle: h.get,
			id: "getDashboard", tag: "dashboards",
			summary: "Get the definition of a dashboard",
			rule:    gate.Needs(access.Select), audit: trail.Refusals,
			request:   noBody(),
			responses: okJSON[api.Dashboard]("the dashboard"),
		},
		{
			method: "PUT", path: "/v1/dashboards/{name}", handle: h.put,
			id: "putDashboard", tag: "dashboards",
			summary: "Create or replace a dashboard",
			rule:    gate.Needs(access.Select), audit: trail.Ahead,
			headers: []string{"If-Match", "If-None-Match"},
			request: jsonBody[api.Dashboard](),
			responses: []response{
				{200, jsonBody[api.Dashboard](), "it was replaced"}, {201, jsonBody[api.Dashboard](), "it was created"},
			},
		},
		{
			method: "DELETE", path: "/v1/dashboards/{name}", handle: h.remove,
			id: "deleteDashboard", tag: "dashboards",
			summary: "Delete a dashboard",
			rule:    gate.Needs(access.Select), audit: trail.Ahead,
			headers:   []string{"If-Match"},
			request:   noBody(),
			responses: []response{{204, noBody(), "deleted"}},
		},
		{
			method: "PUT", path: "/v1/dashboards/{name}/shares/{grantee}", handle: h.share,
			id: "shareDashboard", tag: "dashboards",
			summary: "Let a user or role open a dashboard, with their own rights",
			rule:    gate.Needs(access.Select), audit: trail.Ahead,
			request:   noBody(),
			responses: []response{{204, noBody(), "shared"}},
		},
		{
			method: "DELETE", path: "/v1/dashboards/{name}/shares/{grantee}", handle: h.share,
			id: "unshareDashboard", tag: "dashboards",
			summary: "Stop sharing a dashboard with a user or role",
			rule:    gate.Needs(access.Select), audit: trail.Urgent,
			request:   noBody(),
			responses: []response{{204, noBody(), "no longer shared"}},
		},
		{
			method: "GET", path: "/v1/dashboards/{name}/blocked", handle: h.blocked,
			id: "listBlockedCards", tag: "dashboards",
			summary: "List the cards that those with whom a dashboard is shared cannot run",
			rule:    gate.Needs(access.Select), audit: trail.Refusals,
			request:   noBody(),
			responses: okJSON[api.Page[api.BlockedCard]]("the cards, by reader"),
		},
		h.firstRoute(),
	}
}

func (h dashboardHandlers) list(w http.ResponseWriter, r *http.Request) error {
	key := func(d storedDashboard) string { return strings.ToLower(d.Name) }
	show := func(d storedDashboard) any { return h.show(callerOf(r).Rights, d) }
	return writePage(w, r, slices.Values(h.store.List(r.Context())), key, show)
}

func (h dashboardHandlers) get(w http.ResponseWriter, r *http.Request) error {
	d, err := h.store.Get(r.Context(), r.PathValue("name"))
	if err != nil {
		return err
	}
	return h.write(w, r, d, false)
}

func (h dashboardHandlers) put(w http.ResponseWriter, r *http.Request) error {
	var body api.Dashboard
	if err := readJSON(r, &body); err != nil {
		if e := errs.As(err); e != nil && e.Code == errcode.BadJSON {
			return e.WithHint("the fields are title, description, filters and cards; see /v1/openapi.json for theirs")
		}
		return err
	}
	name := r.PathValue("name")
	if err := dashboard.Check(name, &body.Dashboard); err != nil {
		return err
	}

	options := putOptionsOf(r)
	if body.Name == "" || strings.EqualFold(body.Name, name) {
		options.If.Version = body.Version
	} else { // it is a copy of another, whose version and owner say nothing about this one
		body.Owner = ""
	}
	if options.Owner == "" {
		options.Owner = h.ownerInBody(r, body.Owner)
	}
	if err := h.checkEdit(r, body.Dashboard); err != nil {
		return err
	}
	d, created, err := h.store.Put(r.Context(), name, body.Dashboard, options)
	if err != nil {
		return err
	}
	return h.write(w, r, d, created)
}

// ownerInBody lets the member "owner" of an administrator's body stand for the parameter. Sending back what was read
// changes nothing, even if another user has that name by now.
func (h dashboardHandlers) ownerInBody(r *http.Request, owner string) string {
	if owner == "" || callerOf(r).Can(access.Administer) != nil {
		return ""
	}
	if next, _ := h.store.NextHeader(r.Context(), r.PathValue("name"), ""); strings.EqualFold(owner, next.Owner.Name) {
		return ""
	}
	return owner
}

func (h dashboardHandlers) remove(w http.ResponseWriter, r *http.Request) error {
	return writeDone(w, h.store.Delete(r.Context(), r.PathValue("name"), preconditionOf(r)))
}

func (h dashboardHandlers) share(w http.ResponseWriter, r *http.Request) error {
	shared := r.Method == http.MethodPut
	if d, ok := h.managed(r); ok && shared {
		if err := h.checkShared(r, d.Body, r.PathValue("grantee")); err != nil {
			return err
		}
	}
	return writeDone(w, h.store.Share(r.Context(), r.PathValue("name"), r.PathValue("grantee"), shared))
}

// managed returns the request's dashboard if the caller manages it. Otherwise the store will refuse the request.
func (h dashboardHandlers) managed(r *http.Request) (storedDashboard, bool) {
	d, err := h.store.Lookup(r.PathValue("name"))
	return d, err == nil && d.ManagedBy(callerOf(r).Rights)
}

// checkEdit refuses a new body that would name a patient to those with whom the request's dashboard is shared.
func (h dashboardHandlers) checkEdit(r *http.Request, body savedjson.Dashboard) error {
	d, ok := h.managed(r)
	if !ok {
		return nil
	}
	return h.checkShared(r, body, callerOf(r).Policy().DefinitionGrantees(d.DefinitionRef)...)
}

func (h dashboardHandlers) checkShared(r *http.Request, body savedjson.Dashboard, grantees ...string) error {
	caller := callerOf(r).Rights
	for _, name := range grantees {
		rights, err := caller.Policy().ForName(name)
		if err != nil { // the store names an unknown grantee
			continue
		}
		reader := naming.Reader{Snap: h.catalog.Snapshot(), Rights: rights, Asker: caller}
		if err := dashboard.CheckShared(body, reader, name); err != nil {
			return err
		}
	}
	return nil
}

func (h dashboardHandlers) blocked(w http.ResponseWriter, r *http.Request) error {
	caller := callerOf(r).Rights
	d, err := h.store.Get(r.Context(), r.PathValue("name"))
	if err == nil {
		err = d.CheckManager(caller)
	}
	if err != nil {
		return err
	}

	page := api.Page[api.BlockedCard]{Items: []api.BlockedCard{}}
	for _, name := range caller.Policy().DefinitionGrantees(d.DefinitionRef) {
		reader, err := caller.Policy().ForName(name)
		if err != nil {
			return err
		}
		if _, isUser := caller.Policy().User(name); !isUser { // each member of the role hospital has one
			reader = reader.WithOwnSource("any")
		}
		for i, card := range d.Body.Cards {
			if o := h.engine.ObstacleFor(r.Context(), caller, reader, card.SQL); o != nil {
				found := api.BlockedCard{Reader: name, Card: i + 1, Title: card.Title, Tables: o.Tables}
				page.Items = append(page.Items, found)
			}
		}
	}
	return writeJSON(w, http.StatusOK, page)
}

func (h dashboardHandlers) write(w http.ResponseWriter, r *http.Request, d storedDashboard, created bool) error {
	w.Header().Set("ETag", d.ETag())
	if created {
		w.Header().Set("Location", "/v1/dashboards/"+d.Name)
		return writeJSON(w, http.StatusCreated, h.show(callerOf(r).Rights, d))
	}
	return writeJSON(w, http.StatusOK, h.show(callerOf(r).Rights, d))
}

func (h dashboardHandlers) show(caller *access.Rights, d storedDashboard) api.Dashboard {
	view := api.Dashboard{
		Name: d.Name, Dashboard: d.Body, URL: "/#/dashboard?name=" + d.Name, Editable: d.ManagedBy(caller),
		Owner: d.Owner.Name, Version: d.Version, CreatedAt: d.CreatedAt, UpdatedAt: d.UpdatedAt,
	}
	if view.Editable {
		view.SharedWith = caller.Policy().DefinitionGrantees(d.DefinitionRef)
	} else {
		view.Dashboard = dashboard.Withhold(d.Body, naming.Reader{Snap: h.catalog.Snapshot(), Rights: caller})
	}
	return view
}
