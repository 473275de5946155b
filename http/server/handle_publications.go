package server

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/problem"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/node/mirror/lakeview"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/settings"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// publicationHandlers serves which tables are in the Iceberg view.
type publicationHandlers struct {
	catalog Catalog
	lake    Lake
}

func (h publicationHandlers) routes() []route {
	return []route{
		{
			method: "GET", path: "/v1/publications", handle: h.list,
			id: "listPublications", tag: "tables",
			summary: "List which tables are published as Iceberg tables, and what each takes in the mirror",
			rule:    gate.SignedIn, audit: trail.Refusals,
			params:    pageParams("cost"),
			request:   noBody(),
			responses: okJSON[api.Page[api.Publication]]("a page of tables"),
		},
		{
			method: "GET", path: "/v1/tables/{t}/publication", handle: h.get,
			id: "getPublication", tag: "tables",
			summary: "Show whether a table is published as an Iceberg table, and what that takes in the mirror",
			rule:    gate.SeesPublication, audit: trail.Refusals,
			params:    []string{"cost"},
			request:   noBody(),
			responses: okJSON[api.Publication]("the setting and the cost"),
		},
		{
			method: "PUT", path: "/v1/tables/{t}/publication", handle: h.put,
			id: "putPublication", tag: "tables",
			summary: "Publish a table as an Iceberg table, or delete that copy",
			rule:    gate.Publishes, audit: trail.Ahead,
			request:   jsonBody[api.PublicationChange](),
			responses: okJSON[api.Publication]("the setting; the files follow in the background"),
		},
	}
}

func (h publicationHandlers) list(w http.ResponseWriter, r *http.Request) error {
	snap := h.catalog.Snapshot()
	shown := slices.DeleteFunc(slices.Clone(snap.Tables()), func(t *schema.Table) bool {
		return t.IsAttached() || gate.SeesPublication(callerOf(r), t.Name) != nil
	})
	slices.SortFunc(shown, func(a, b *schema.Table) int { return strings.Compare(a.Name, b.Name) })

	describe := h.describer(r, snap)
	return writePage(w, r, slices.Values(shown), func(t *schema.Table) string { return t.Name },
		func(t *schema.Table) any { return describe(t) })
}

func (h publicationHandlers) get(w http.ResponseWriter, r *http.Request) error {
	snap, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}
	if err := lakeview.CheckPublishable(t); err != nil {
		return err
	}

	describe := h.describer(r, snap)
	if err := paramsOf(r).err; err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, describe(t))
}

// describer returns a function that describes tables. The settings are shown even while the mirror is down, and after
// its first failure it is not asked again.
func (h publicationHandlers) describer(r *http.Request, snap *catalog.Snapshot) func(*schema.Table) api.Publication {
	q := paramsOf(r)
	withCost := q.text("cost") == "" || q.flag("cost")
	var failure error
	if withCost {
		failure = h.lake.CheckIceberg(r.Context())
	}

	_, hasUsers := access.ClosingOf(snap)
	return func(t *schema.Table) api.Publication {
		p := api.Publication{Table: t.Name, Published: lakeview.IsPublished(snap, t), Withheld: settings.IsWithheld(t)}
		p.ByDefault = !hasUsers
		if p.InClear = settings.IsDisclosed(snap, t); withCost && p.Withheld {
			p.LiveBytes = snap.Totals(t.ID).Bytes
		}
		if withCost && failure == nil {
			p.Cost, failure = h.measure(r.Context(), t)
		}
		if failure != nil {
			p.Unavailable = problemText(problem.From(failure))
		}
		return p
	}
}

func (h publicationHandlers) measure(ctx context.Context, t *schema.Table) (*api.PublicationCost, error) {
	cost, err := h.lake.MeasureIceberg(ctx, t)
	if err != nil {
		return nil, err
	}
	return (*api.PublicationCost)(&cost), nil
}

func (h publicationHandlers) put(w http.ResponseWriter, r *http.Request) error {
	_, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}
	var change api.PublicationChange
	if err := readJSON(r, &change); err != nil {
		return err
	}
	if change.Published == nil {
		return errs.New(errs.Invalid, errcode.BadJSON, "published is required").
			WithHint(`send {"published":true} or {"published":false}`)
	}

	if change.InClear && *change.Published {
		stateOf(r).trail.Describe(r.URL.Path, "published in clear, with identifiers and patients who have opted out")
		err = h.disclose(r, t)
	} else {
		err = lakeview.SetPublished(r.Context(), conditionOf(r).On(h.catalog), t, *change.Published)
	}
	if err != nil {
		return err
	}

	snap, done := h.catalog.Snapshot(), api.Publication{Table: t.Name, Published: *change.Published}
	if done.InClear = settings.IsDisclosed(snap, t); done.InClear {
		done.LiveBytes = snap.Totals(t.ID).Bytes
	}
	return writeJSON(w, http.StatusOK, done)
}

func (h publicationHandlers) disclose(r *http.Request, t *schema.Table) error {
	if err := callerOf(r).Can(access.Administer); err != nil {
		return err
	}
	// Otherwise the files would appear unasked, on the day when the mirror gets a view.
	if err := h.lake.CheckIceberg(r.Context()); err != nil {
		return err
	}
	return lakeview.Disclose(r.Context(), conditionOf(r).On(h.catalog), t)
}
