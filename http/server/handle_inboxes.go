package server

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/relay"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/ingest/inbox"
	"github.com/assaydb/assay/storage/schema"
)

// inboxHandlers serves inboxes, which load files from watched locations.
type inboxHandlers struct {
	inboxes Inboxes
	lister  clusterLister
	roots   gate.Locations
}

func (h inboxHandlers) routes() []route {
	return []route{
		{
			method: "GET", path: "/v1/inboxes", handle: h.list,
			id: "listInboxes", tag: "inboxes",
			summary: "List inboxes",
			rule:    gate.SignedIn, audit: trail.Refusals,
			params:    pageParams(),
			request:   noBody(),
			responses: okJSON[api.Page[listedInbox]]("a page of inboxes"),
		},
		{
			method: "GET", path: "/v1/inboxes/{name}", handle: h.get,
			id: "getInbox", tag: "inboxes", nodeLocal: relay.Inboxes,
			summary: "Get an inbox and its status",
			rule:    gate.SignedIn, audit: trail.Refusals,
			request:   noBody(),
			responses: okJSON[inbox.View]("the inbox"),
		},
		{
			method: "PUT", path: "/v1/inboxes/{name}", handle: h.put,
			id: "putInbox", tag: "inboxes", nodeLocal: relay.Inboxes,
			summary: "Watch a directory or an object store prefix",
			rule:    gate.Imports, audit: trail.Ahead,
			request:   jsonBody[inbox.Spec](),
			responses: okJSON[inbox.View]("the inbox"),
		},
		{
			method: "DELETE", path: "/v1/inboxes/{name}", handle: h.remove,
			id: "deleteInbox", tag: "inboxes", nodeLocal: relay.Inboxes,
			summary: "Remove an inbox; loaded data is not affected",
			rule:    gate.Imports, audit: trail.Ahead,
			request:   noBody(),
			responses: []response{{204, noBody(), "deleted"}},
		},
		{
			method: "GET", path: "/v1/inboxes/{name}/objects", handle: h.objects(""),
			id: "listInboxObjects", tag: "inboxes", nodeLocal: relay.Inboxes,
			summary: "List the objects of an inbox with their states",
			rule:    gate.SignedIn, audit: trail.Refusals,
			params:    pageParams(),
			request:   noBody(),
			responses: okJSON[api.Page[inbox.Object]]("a page of objects"),
		},
		{
			method: "GET", path: "/v1/inboxes/{name}/dead", handle: h.objects(inbox.Dead),
			id: "listDeadObjects", tag: "inboxes", nodeLocal: relay.Inboxes,
			summary: "List objects that failed permanently",
			rule:    gate.SignedIn, audit: trail.Refusals,
			params:    pageParams(),
			request:   noBody(),
			responses: okJSON[api.Page[inbox.Object]]("a page of objects"),
		},
		{
			method: "POST", path: "/v1/inboxes/{name}/retry", handle: h.retry,
			id: "retryInbox", tag: "inboxes", nodeLocal: relay.Inboxes,
			summary: "Retry all dead objects, or the one given by key",
			rule:    gate.Imports, audit: trail.Ahead,
			params:    []string{"key"},
			request:   noBody(),
			responses: okJSON[api.InboxRetry]("the number of objects requeued"),
		},
	}
}

func (h inboxHandlers) list(w http.ResponseWriter, r *http.Request) error {
	var visible []inbox.View
	for _, v := range h.inboxes.List() {
		if v, _, err := h.find(r, v.Name); err == nil {
			visible = append(visible, v)
		}
	}

	key := func(v inbox.View) string { return v.Name }
	local := localItems(visible, key, asIs)
	return h.lister.write(w, r, local, strings.Compare)
}

// find returns what the caller may see of an inbox and its objects.
func (h inboxHandlers) find(r *http.Request, name string) (inbox.View, []inbox.Object, error) {
	v, err := h.inboxes.Get(name)
	if err != nil {
		return v, nil, err
	}

	objects, err := h.inboxes.Objects(name, "")
	if v, objects, visible := gate.Inbox(callerOf(r), v, objects); visible {
		return v, objects, err
	}
	return inbox.View{}, nil, inbox.ErrUnknown(name)
}

func (h inboxHandlers) get(w http.ResponseWriter, r *http.Request) error {
	v, _, err := h.find(r, r.PathValue("name"))
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, v)
}

func (h inboxHandlers) put(w http.ResponseWriter, r *http.Request) error {
	var spec inbox.Spec
	if err := readJSON(r, &spec); err != nil {
		return err
	}

	if err := h.roots.CheckInbox(callerOf(r), spec.Location); err != nil {
		return err
	}
	if err := cmp.Or(h.checkVisible(r), h.checkTables(r, spec)); err != nil {
		return err
	}
	v, err := h.inboxes.Put(r.Context(), r.PathValue("name"), spec)
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, v)
}

// checkVisible keeps the caller from changing the inbox of a table that is not its concern.
func (h inboxHandlers) checkVisible(r *http.Request) error {
	if v, err := h.inboxes.Get(r.PathValue("name")); err == nil && !gate.ManagesInbox(callerOf(r), v) {
		return inbox.ErrUnknown(v.Name)
	}
	return nil
}

// checkTables refuses an inbox that would load into a hidden table, or read the files of one.
func (h inboxHandlers) checkTables(r *http.Request, spec inbox.Spec) error {
	c := callerOf(r)
	for _, other := range h.inboxes.List() {
		if err := c.ImportBeside(spec.Location, other.Table, other.Location); err != nil {
			return err
		}
	}
	return c.Load(spec.Table, "", schema.ID{})
}

func (h inboxHandlers) remove(w http.ResponseWriter, r *http.Request) error {
	if err := h.checkVisible(r); err != nil {
		return err
	}
	return writeDone(w, h.inboxes.Delete(r.PathValue("name")))
}

// objects returns a handler that lists the objects in the given state, or all objects if state is empty.
func (h inboxHandlers) objects(state string) handlerFunc {
	return func(w http.ResponseWriter, r *http.Request) error {
		_, all, err := h.find(r, r.PathValue("name"))
		if err != nil {
			return err
		}

		all = slices.DeleteFunc(all, func(o inbox.Object) bool { return !matches(state, o.State) })
		key := func(o inbox.Object) string { return o.Key }
		return writePage(w, r, slices.Values(all), key, asIs)
	}
}

func (h inboxHandlers) retry(w http.ResponseWriter, r *http.Request) error {
	if err := h.checkVisible(r); err != nil {
		return err
	}
	n, err := h.inboxes.Revive(r.PathValue("name"), paramsOf(r).text("key"))
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, api.InboxRetry{Retried: n})
}

// listedInbox documents an item of the cluster-wide list; see clusterLister.
type listedInbox struct {
	Node string `json:"node"`
	inbox.View
}
