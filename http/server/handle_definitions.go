package server

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// definitionHandlers serves what an export needs and SQL does not show.
type definitionHandlers struct {
	catalog Catalog
	engine  Engine
}

func (h definitionHandlers) routes() []route {
	return []route{
		{
			method: "GET", path: "/v1/views", handle: h.listViews,
			id: "listViews", tag: "tables",
			summary: "List the definitions of views and materialized views",
			rule:    gate.Needs(access.Administer), audit: trail.Refusals,
			params:    pageParams(),
			request:   noBody(),
			responses: okJSON[api.Page[api.View]]("a page of views"),
		},
		{
			method: "GET", path: "/v1/releases", handle: h.listReleases,
			id: "listReleases", tag: "tables",
			summary: "List the definitions of releases",
			rule:    gate.Needs(access.Administer), audit: trail.Refusals,
			params:    pageParams(),
			request:   noBody(),
			responses: okJSON[api.Page[api.Release]]("a page of releases"),
		},
		{
			method: "GET", path: "/v1/functions", handle: paginated(h.listFunctions),
			id: "listFunctions", tag: "tables",
			summary: "List the definitions of stored functions",
			rule:    gate.Needs(access.Administer), audit: trail.Refusals,
			params:    pageParams(),
			request:   noBody(),
			responses: okJSON[api.Page[api.Function]]("a page of functions"),
		},
		{
			method: "GET", path: "/v1/views/{name}", handle: h.getView,
			id: "getView", tag: "tables",
			summary: "Get the definition of a view or materialized view that the caller manages",
			rule:    gate.Needs(access.Manage), audit: trail.Refusals,
			versioned: true,
			request:   noBody(),
			responses: okJSON[api.View]("the view"),
		},
		{
			method: "GET", path: "/v1/functions/{name}", handle: h.getFunction,
			id: "getFunction", tag: "tables",
			summary: "Get the definition of a stored function that the caller manages",
			rule:    gate.Needs(access.Manage), audit: trail.Refusals,
			versioned: true,
			request:   noBody(),
			responses: okJSON[api.Function]("the function"),
		},
	}
}

func (h definitionHandlers) listViews(w http.ResponseWriter, r *http.Request) error {
	snap := h.catalog.Snapshot()
	var views []api.View
	for _, t := range slices.Concat(snap.Views(), snap.Tables()) {
		if !t.IsView() && !t.Summary {
			continue
		}
		v, err := describeView(snap, t)
		if err != nil {
			return err
		}
		views = append(views, v)
	}

	slices.SortFunc(views, func(a, b api.View) int { return strings.Compare(a.Name, b.Name) })
	return writePage(w, r, slices.Values(views), func(v api.View) string { return v.Name }, asIs)
}

func describeView(snap *catalog.Snapshot, t *schema.Table) (api.View, error) {
	if t.Summary {
		s, err := summary.Load(snap, t)
		return api.View{
			Name: t.Name, SQL: s.Query, Columns: s.Columns, Materialized: true, Snapshot: !s.Automatic,
			Database: s.Database, TimeZone: s.Zone,
		}, err
	}

	v := api.View{
		Name: t.Name, SQL: t.View.Query, QueryColumns: t.View.Names, Definer: t.Definer, Database: t.DatabaseName(),
	}
	if t.Zone != schema.ReadersZone && !measure.IsGenerated(v.SQL) || t.Definer {
		v.TimeZone = cmp.Or(t.Zone, "UTC")
	}
	for _, c := range t.Columns {
		v.Columns = append(v.Columns, c.Name)
	}
	if slices.Equal(v.Columns, v.QueryColumns) {
		v.Columns = nil
	}
	return v, nil
}

// getView leaves it to SHOW CREATE VIEW whether the caller may read the query, since that depends on its tables.
func (h definitionHandlers) getView(w http.ResponseWriter, r *http.Request) error {
	snap, name := h.catalog.Snapshot(), callerOf(r).TableName(r.PathValue("name"))
	unknown := errs.New(errs.NotFound, "unknown-table", "there is no view %q", name)
	t, ok := snap.View(name)
	if !ok {
		t, ok = snap.Table(name)
		ok = ok && t.Summary
	}
	if !ok || callerOf(r).CanOn(access.Manage, t) != nil {
		return access.ConcealIf(ok, unknown)
	}

	show := fmt.Sprintf("SHOW CREATE VIEW `%s`.`%s`", t.DatabaseName(), t.LocalName())
	res, err := h.engine.Query(r.Context(), &planner.Request{SQL: show, ReadOnly: true})
	if errs.Is(err, errs.NotFound) {
		return unknown
	} else if err != nil {
		return err
	}
	defer res.Close()

	v, err := describeView(snap, t)
	if err != nil {
		return err
	}
	tag, _ := snap.ETag(catalog.Address{Name: t.Name})
	w.Header().Set("ETag", tag)
	return writeJSON(w, http.StatusOK, v)
}

func (h definitionHandlers) getFunction(w http.ResponseWriter, r *http.Request) error {
	f, err := saved.FunctionIn(h.catalog.Snapshot(), r.PathValue("name"))
	if f == nil || !f.ManagedBy(callerOf(r).Rights) {
		return access.ConcealIf(f != nil, access.Function.ErrUnknown(r.PathValue("name")))
	} else if err != nil {
		return err
	}
	w.Header().Set("ETag", f.ETag())
	return writeJSON(w, http.StatusOK, api.Function{Name: f.Name, Function: f.Body})
}

func (h definitionHandlers) listReleases(w http.ResponseWriter, r *http.Request) error {
	snap := h.catalog.Snapshot()
	var releases []api.Release
	for _, t := range snap.Tables() {
		if !t.Release {
			continue
		}
		s, err := summary.LoadRelease(snap, t)
		if err != nil {
			return err
		}
		releases = append(releases, api.Release{
			Name: t.Name, SQL: s.Query, Rule: s.Rule, Excluding: s.ListNames(false), Only: s.ListNames(true),
			Database: s.Database, TimeZone: s.Zone,
		})
	}

	slices.SortFunc(releases, func(a, b api.Release) int { return strings.Compare(a.Name, b.Name) })
	return writePage(w, r, slices.Values(releases), func(v api.Release) string { return v.Name }, asIs)
}

func (h definitionHandlers) listFunctions(*http.Request) (items []keyedItem) {
	snap := h.catalog.Snapshot()
	for key := range snap.Records(access.Function.RecordKind()).Prefix("") {
		if f, err := saved.FunctionIn(snap, key); err == nil {
			items = append(items, keyedItem{key, api.Function{Name: f.Name, Function: f.Body}})
		}
	}
	return items
}
