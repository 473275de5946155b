package server

import (
	"net/http"
	"slices"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/storedjson"
)

const (
	unitsKind    = catalog.UnitsKind
	maxUnitBytes = 64
)

// unitHandlers serves the units of a table's columns, which are stored by column name.
type unitHandlers struct{ catalog Catalog }

func (h unitHandlers) routes() []route {
	return []route{
		{
			method: "GET", path: "/v1/tables/{t}/units", handle: h.get,
			id: "getUnits", tag: "tables",
			summary: "Get the units of a table's columns",
			rule:    gate.SeesTable, audit: trail.Refusals,
			request:   noBody(),
			responses: okJSON[api.Units]("the units by column"),
		},
		{
			method: "PUT", path: "/v1/tables/{t}/units", handle: h.put,
			id: "putUnits", tag: "tables",
			summary: "Set the units of a table's columns",
			rule:    gate.Manages, audit: trail.Ahead,
			request:   jsonBody[api.Units](),
			responses: okJSON[api.Units]("the units by column"),
		},
	}
}

func (h unitHandlers) get(w http.ResponseWriter, r *http.Request) error {
	snap, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}

	stored, visible := api.Units{}, api.Units{}
	if doc, ok := snap.Document(unitsKind, t.ID, ""); ok {
		if err := storedjson.Decode(doc.Body, &stored, "the units of table %q", t.Name); err != nil {
			return err
		}
	}
	hidden := callerOf(r).Rights.Table(t).Hidden
	for _, c := range t.Columns {
		if unit := stored[c.Name]; unit != "" && !hidden[c.ID] {
			visible[c.Name] = unit
		}
	}
	return writeJSON(w, http.StatusOK, visible)
}

func (h unitHandlers) put(w http.ResponseWriter, r *http.Request) error {
	_, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}

	units := api.Units{}
	if err := readJSON(r, &units); err != nil {
		return err
	}
	for name, unit := range units {
		if !slices.ContainsFunc(t.Columns, func(c schema.Column) bool { return c.Name == name }) {
			return errs.New(errs.Meaning, "unknown-column", "there is no column %q", name)
		}
		if err := checkUnit(name, unit); err != nil {
			return err
		}
	}

	doc := catalog.Document{Kind: unitsKind, Table: t.ID, Body: string(api.MustMarshal(units))}
	if err := tables.PutDocument(r.Context(), conditionOf(r).On(h.catalog), doc); err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, units)
}

func checkUnit(column, unit string) error {
	if len(unit) > maxUnitBytes {
		return errs.New(errs.Meaning, "bad-unit", "the unit of %q is longer than %d bytes", column, maxUnitBytes)
	}
	return nil
}
