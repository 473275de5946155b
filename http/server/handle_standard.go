package server

import (
	"cmp"
	"net/http"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/schema"
)

// standardHandlers serves a table's mapping table and standard view, and the reports that compare its sources.
type standardHandlers struct {
	catalog Catalog
	access  *access.Store
	loader  Loader
	sql     sqlHandlers
}

func (h standardHandlers) routes() []route {
	report := func(path, id, summary string, build reportBuilder, params ...string) route {
		return route{
			method: "GET", path: "/v1/tables/{t}/" + path, handle: h.report(build),
			id: id, tag: "tables",
			summary: summary,
			rule:    gate.SeesTable, audit: trail.Statement,
			params:    append(params, "test", "from", "to", "format", "download", "timeout", "cache"),
			request:   noBody(),
			responses: []response{{200, rowsBody(), "the rows, in the requested format"}},
		}
	}

	return []route{
		{
			method: "GET", path: "/v1/tables/{t}/standard", handle: h.get,
			id: "getStandard", tag: "tables",
			summary: "Get the names of a table's mapping table and standard view",
			rule:    gate.SeesTable, audit: trail.Refusals,
			request:   noBody(),
			responses: okJSON[measure.Standard]("the names"),
		},
		{
			method: "PUT", path: "/v1/tables/{t}/standard", handle: h.put,
			id: "putStandard", tag: "tables",
			summary: "Give a table a mapping table, and a view with standard values",
			rule:    gate.Manages, audit: trail.Ahead,
			request:   jsonBody[measure.Standard](),
			responses: okJSON[measure.Standard]("the names"),
		},
		{
			method: "DELETE", path: "/v1/tables/{t}/standard", handle: h.remove,
			id: "deleteStandard", tag: "tables",
			summary: "Drop a table's standard view; its mapping table stays",
			rule:    gate.Manages, audit: trail.Ahead,
			request:   noBody(),
			responses: []response{{204, noBody(), "dropped"}},
		},
		report("tests", "listTests", "List a table's tests by frequency", testsReport, "standard"),
		report("distribution", "getDistribution", "Get the quartiles of each test by source and unit",
			distributionReport, "standard"),
		report("unmapped", "listUnmapped", "List by frequency the tests and units that have no mapping",
			unmappedReport),
	}
}

// visibleStandard hides the names from a caller who has no right on the mapping table.
func visibleStandard(r *http.Request, snap *catalog.Snapshot, t *schema.Table) (measure.Standard, error) {
	s, ok := measure.StandardOf(snap, t)
	if mapping, exists := snap.Table(s.Mapping); !ok || !exists || !callerOf(r).SeesTable(mapping) {
		return s, measure.ErrNoStandard(snap, t)
	}
	return s, nil
}

// standardInUse returns the standard view of a table if the caller can read it, and anything is mapped.
func standardInUse(
	r *http.Request, snap *catalog.Snapshot, t *schema.Table, seen *measure.Columns,
) (_ *api.Standard, mappingEmpty bool) {
	if seen == nil {
		return nil, false
	}
	s, err := visibleStandard(r, snap, t)
	all, _ := measure.Of(snap, t)
	hidden := callerOf(r).HiddenColumns(t)
	lacksKeys := all.Unit != seen.Unit || hidden[schema.VirtualSourceID] || hidden[schema.VirtualPeriodID]
	if err != nil || s.View == "" || lacksKeys {
		return nil, false
	}
	mapping, _ := snap.Table(s.Mapping)
	if callerOf(r).Whole(mapping) != nil {
		return nil, false
	}
	best := seen.InStandardView()
	if max(t.Column(best.Test), t.Column(best.Value), t.Column(best.Unit)) >= 0 { // a stored column keeps its name
		return nil, false
	}
	if snap.Totals(mapping.ID).Rows == 0 {
		return nil, true
	}
	return &api.Standard{View: s.View, Measure: best}, false
}

func (h standardHandlers) get(w http.ResponseWriter, r *http.Request) error {
	snap, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}

	s, err := visibleStandard(r, snap, t)
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, s)
}

func (h standardHandlers) put(w http.ResponseWriter, r *http.Request) error {
	snap, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}

	var s measure.Standard
	if r.ContentLength != 0 {
		if err := readJSON(r, &s); err != nil {
			return err
		}
	}
	s, caller := s.WithDefaults(snap, t), callerOf(r)
	if err := cmp.Or(caller.Define(s.Mapping), caller.Define(s.View)); err != nil {
		return err
	}
	mapping, exists := snap.Table(s.Mapping)
	if exists {
		if err := h.loader.CheckMapping(r.Context(), mapping); err != nil {
			return err
		}
	}

	to := conditionOf(r).On(h.catalog)
	if err := measure.Standardize(r.Context(), to, t, s, caller.Principal().UserID); err != nil {
		return err
	}
	if !exists && caller.Policy().IsGranted(t) {
		err := h.access.Update(r.Context(), func(e *access.Edit) error {
			e.GrantMapping(t)
			return nil
		})
		if err != nil {
			return err
		}
	}
	s, _ = measure.StandardOf(h.catalog.Snapshot(), t)
	return writeJSON(w, http.StatusOK, s)
}

func (h standardHandlers) remove(w http.ResponseWriter, r *http.Request) error {
	_, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}
	return writeDone(w, measure.Unstandardize(r.Context(), conditionOf(r).On(h.catalog), t))
}

// reportRequest is a request for a report on a table that has a declaration.
type reportRequest struct {
	*http.Request
	snap    *catalog.Snapshot
	table   *schema.Table
	columns measure.Columns
	scope   measure.Scope

	standard bool // in standard codes and units
}

type reportBuilder func(reportRequest) (measure.Query, error)

// report answers with the rows of a statement, so masks, policies, budgets and the audit log work as for any other.
func (h standardHandlers) report(build reportBuilder) handlerFunc {
	return func(w http.ResponseWriter, r *http.Request) error {
		snap, t, err := tableOf(h.catalog, r)
		if err != nil {
			return err
		}
		columns := visibleMeasure(r, snap, t)
		if columns == nil {
			return measure.ErrUndeclared(snap, t)
		}

		q := paramsOf(r)
		scope := measure.Scope{
			Test: q.text("test"), From: calendar.Canonical(q.text("from")), To: calendar.Canonical(q.text("to")),
		}
		query, err := build(reportRequest{r, snap, t, *columns, scope, q.flag("standard")})
		if err != nil {
			return err
		}
		req, err := parseOptions(r, q)
		if err != nil {
			return err
		}
		req.SQL, req.Params = query.SQL, query.Params

		format, err := negotiateFormat(r, q)
		if err != nil {
			return err
		}
		return h.sql.answer(w, r, h.sql.engine, req, format)
	}
}

func (r reportRequest) view() (*schema.Table, error) {
	s, err := visibleStandard(r.Request, r.snap, r.table)
	if view, ok := r.snap.View(s.View); ok && err == nil {
		return view, nil
	}
	return nil, measure.ErrNoStandard(r.snap, r.table)
}

func testsReport(r reportRequest) (measure.Query, error) {
	if !r.standard {
		return measure.Tests(r.table, r.columns, r.scope), nil
	}
	view, err := r.view()
	if err != nil {
		return measure.Query{}, err
	}
	return measure.StandardTests(view, r.scope), nil
}

func distributionReport(r reportRequest) (measure.Query, error) {
	if !r.standard {
		return measure.Distribution(r.table, r.columns, r.scope), nil
	}
	view, err := r.view()
	if err != nil {
		return measure.Query{}, err
	}
	return measure.StandardDistribution(view, r.scope), nil
}

func unmappedReport(r reportRequest) (measure.Query, error) {
	view, err := r.view()
	if err != nil {
		return measure.Query{}, err
	}
	return measure.Unmapped(r.table, view, r.columns, r.scope), nil
}
