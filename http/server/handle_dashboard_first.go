package server

import (
	"cmp"
	"net/http"
	"reflect"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/ingest/coverage"
	"github.com/assaydb/assay/planner/dashboard"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/storage/schema"
)

func (h dashboardHandlers) firstRoute() route {
	return route{
		method: "POST", path: "/v1/tables/{t}/dashboard", handle: h.first,
		id: "makeDashboard", tag: "dashboards",
		summary: "Make a first dashboard for a table that knows its test and value columns",
		rule:    gate.SeesTable, audit: trail.Ahead,
		request: noBody(),
		responses: []response{
			{201, jsonBody[api.Dashboard](), "the new dashboard"},
			{200, jsonBody[api.Dashboard](), "the caller has made it before, and not changed it"},
		},
	}
}

// first takes the first name that is free. It never replaces a dashboard.
func (h dashboardHandlers) first(w http.ResponseWriter, r *http.Request) error {
	snap, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}
	results, err := describeResults(r, snap, t)
	if err != nil {
		return err
	}
	body := dashboard.First(results)
	if err := dashboard.Check(t.Name, &body); err != nil {
		return err
	}

	for attempt := 1; ; attempt++ {
		name, caller := dashboard.Name(t, attempt), callerOf(r).Principal()
		d, err := h.store.Lookup(name)
		if err == nil && d.Owner.UserID == caller.UserID && reflect.DeepEqual(d.Body, body) {
			return h.write(w, r, d, false)
		}
		if d.ID != "" {
			continue
		}

		d, _, err = h.store.Put(r.Context(), name, body, saved.PutOptions{If: saved.Precondition{IfNoneMatch: "*"}})
		if err == nil {
			return h.write(w, r, d, true)
		}
		if taken, _ := h.store.Lookup(name); taken.ID == "" { // otherwise another request was faster
			return err
		}
	}
}

// describeResults uses only what the caller may know of the table.
func describeResults(r *http.Request, snap *catalog.Snapshot, t *schema.Table) (dashboard.Results, error) {
	c, results := callerOf(r), dashboard.Results{Table: t}
	if err := cmp.Or(c.CanAny(access.Select), measure.CheckStored(snap, t)); err != nil {
		return results, err
	}
	shown := describeTable(r, snap, t)
	if shown.Measure == nil {
		return results, measure.ErrUndeclared(snap, t)
	}
	zone, err := measure.ZoneOf(snap, t)
	if err != nil {
		return results, err
	}
	results.Measure = *shown.Measure
	results.Zone = zone
	results.Patients = shown.Subject != nil && shown.Subject.Column != ""
	if shown.Standard != nil {
		results.Standard, _ = snap.View(shown.Standard.View)
	}
	for _, column := range shown.Columns {
		id := t.Columns[t.Column(column.Name)].ID
		results.Columns = append(results.Columns, schema.Column{ID: id, Name: column.Name, Type: column.Type})
	}

	results.Periods = min(len(snap.LivePeriods(t.ID, c.DeliveryFilter(t))), 2)
	_, results.Expects = snap.Document(coverage.Kind, t.ID, "")
	return results, nil
}
