package server

import (
	"net/http"

	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/ingest/meaning"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// measureHandlers serves the declaration of a table's test, value, unit and reference range columns.
type measureHandlers struct {
	catalog Catalog
	engine  Engine
}

func (h measureHandlers) routes() []route {
	return []route{
		{
			method: "GET", path: "/v1/tables/{t}/measure", handle: h.get,
			id: "getMeasure", tag: "tables",
			summary: "Get the columns that hold a table's tests, values, units and reference ranges",
			rule:    gate.SeesTable, audit: trail.Refusals,
			params:    []string{"zone_suffices"},
			request:   noBody(),
			responses: okJSON[measure.Columns]("the columns"),
		},
		{
			method: "PUT", path: "/v1/tables/{t}/measure", handle: h.put,
			id: "putMeasure", tag: "tables",
			summary: "Declare the columns that hold a table's tests, values, units and reference ranges",
			rule:    gate.Manages, audit: trail.Ahead,
			request:   jsonBody[measure.Columns](),
			responses: okJSON[measure.Columns]("the columns"),
		},
		{
			method: "DELETE", path: "/v1/tables/{t}/measure", handle: h.remove,
			id: "deleteMeasure", tag: "tables",
			summary: "Remove the declaration of a table's test and value columns",
			rule:    gate.Manages, audit: trail.Ahead,
			request:   noBody(),
			responses: []response{{204, noBody(), "removed"}},
		},
		{
			method: "GET", path: "/v1/tables/{t}/measure/proposal", handle: h.propose,
			id: "proposeMeasure", tag: "tables",
			summary: "Guess a table's test, value, unit and reference range columns from its rows",
			rule:    gate.SeesTable, audit: trail.Statement,
			request:   noBody(),
			responses: okJSON[measure.Columns]("the proposed columns"),
		},
	}
}

// visibleMeasure returns a table's declaration without the columns whose names the caller may not learn, or nil.
func visibleMeasure(r *http.Request, snap *catalog.Snapshot, t *schema.Table) *measure.Columns {
	c, ok := measure.Of(snap, t)
	if ok {
		c, ok = c.Without(t, callerOf(r).HiddenColumns(t))
	}
	if !ok {
		return nil
	}
	return &c
}

func (h measureHandlers) get(w http.ResponseWriter, r *http.Request) error {
	q := paramsOf(r)
	zoneSuffices := q.flag("zone_suffices")
	if q.err != nil {
		return q.err
	}
	return h.write(w, r, zoneSuffices)
}

func (h measureHandlers) write(w http.ResponseWriter, r *http.Request, zoneSuffices bool) error {
	snap, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}

	if c := visibleMeasure(r, snap, t); c != nil {
		return writeJSON(w, http.StatusOK, c)
	}
	if zone, err := measure.DeclaredZone(snap, t); err == nil && zone != "" && zoneSuffices {
		return writeJSON(w, http.StatusOK, measure.Columns{TimeZone: zone})
	}
	return measure.ErrUndeclared(snap, t)
}

func (h measureHandlers) put(w http.ResponseWriter, r *http.Request) error {
	_, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}

	var c measure.Columns
	if err := readJSON(r, &c); err != nil {
		return err
	}
	if err := measure.Declare(r.Context(), conditionOf(r).On(h.catalog), t, c); err != nil {
		return err
	}
	return h.write(w, r, true)
}

func (h measureHandlers) remove(w http.ResponseWriter, r *http.Request) error {
	_, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}
	return writeDone(w, measure.Undeclare(r.Context(), conditionOf(r).On(h.catalog), t))
}

// propose reads its sample with a statement, so the caller's masks, policies and budget apply.
func (h measureHandlers) propose(w http.ResponseWriter, r *http.Request) error {
	_, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}

	res, err := stateOf(r).account.Query(r.Context(), h.engine, &planner.Request{
		SQL: measure.Sample(t).SQL, ReadOnly: true, Principal: planner.Principal{Name: principalOf(r)},
	})
	if err != nil {
		return err
	}
	defer res.Close()

	sample := make([]meaning.Column, len(res.Fields))
	for i, f := range res.Fields {
		sample[i] = meaning.Column{Heading: f.Name, Type: f.Type}
	}
	for {
		b, err := res.Next(r.Context())
		if err != nil {
			return err
		}
		if b == nil {
			break
		}
		for i, column := range b.Compact().Cols {
			for row := range column.Len {
				var cell string
				if !column.IsNull(row) {
					cell = column.Value(row).String()
				}
				sample[i].Cells = append(sample[i].Cells, cell)
			}
		}
	}

	c, ok := meaning.Assign(sample, nil).Measure()
	if !ok {
		return errs.New(errs.NotFound, "no-proposal", "no columns of table %q look like a test and its value", t.Name).
			WithHint("name them yourself; the value must be a numeric column")
	}
	return writeJSON(w, http.StatusOK, c)
}
