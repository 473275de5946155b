package server

import (
	"net/http"

	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/storage/schema"
)

// sourceRecordHandlers serves the record of how a source writes its files for a table.
type sourceRecordHandlers struct {
	catalog Catalog
	loader  Loader
}

// sourceRecordResponse is all that a load knows of a source. A PUT takes it back.
type sourceRecordResponse struct {
	Table  string `json:"table,omitempty"`
	Source string `json:"source,omitempty"`
	profile.SourceRecord
}

func (h sourceRecordHandlers) routes() []route {
	return []route{
		{
			method: "GET", path: "/v1/tables/{t}/sources/{source}", handle: h.get,
			id: "getSourceRecord", tag: "load",
			summary: "Get how a source writes: its columns, notation and options",
			rule:    gate.SeesTable, audit: trail.Refusals,
			request:   noBody(),
			responses: okJSON[sourceRecordResponse]("the record"),
		},
		{
			method: "PUT", path: "/v1/tables/{t}/sources/{source}", handle: h.put,
			id: "putSourceRecord", tag: "load",
			summary: "Replace the notation and options of a source",
			rule:    gate.SeesTable, audit: trail.Ahead,
			request:   jsonBody[sourceRecordResponse](),
			responses: okJSON[sourceRecordResponse]("the record"),
		},
	}
}

// tableOf returns the request's table, if the caller may handle the record of its source.
func (h sourceRecordHandlers) tableOf(r *http.Request) (*schema.Table, error) {
	_, t, err := tableOf(h.catalog, r)
	if err != nil {
		return nil, err
	}
	return t, mayHandleColumns(callerOf(r), t, r.PathValue("source"))
}

func (h sourceRecordHandlers) get(w http.ResponseWriter, r *http.Request) error {
	t, err := h.tableOf(r)
	if err != nil {
		return err
	}
	record, err := h.loader.SourceRecord(r.Context(), t, r.PathValue("source"))
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, sourceRecordResponse{t.Name, r.PathValue("source"), record})
}

func (h sourceRecordHandlers) put(w http.ResponseWriter, r *http.Request) error {
	t, err := h.tableOf(r)
	if err != nil {
		return err
	}
	var next sourceRecordResponse
	if err := readJSON(r, &next); err != nil {
		return err
	}
	edit := profile.RecordEdit{
		SourceRecord: next.SourceRecord, Table: t, Source: r.PathValue("source"),
		MayMap: func() error { return gate.Manages(callerOf(r), t.Name) },
	}
	if err := h.loader.EditSourceRecord(r.Context(), edit); err != nil {
		return err
	}
	return h.get(w, r)
}
