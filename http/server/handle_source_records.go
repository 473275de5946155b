package server

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"net/http"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/errs"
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
	ingest.SourceRecord
	Mapping *ingest.Mapping     `json:"mapping,omitempty"` // a steward's, which comes first
	Headers []ingest.Remembered `json:"headers,omitempty"`
	Version string              `json:"version,omitempty"` // if a PUT has it, the record must not have changed since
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

func (h sourceRecordHandlers) read(r *http.Request) (_ *schema.Table, v sourceRecordResponse, _ error) {
	snap, t, err := tableOf(h.catalog, r)
	if err != nil {
		return nil, v, err
	}
	v.Table, v.Source = t.Name, r.PathValue("source")
	if err := mayHandleColumns(callerOf(r), t, v.Source); err != nil {
		return nil, v, err
	}
	if v.SourceRecord, err = h.loader.SourceRecord(r.Context(), t, v.Source); err != nil {
		return nil, v, err
	}
	v.Mapping, v.Headers, err = ingest.ColumnsOf(snap, t, v.Source)
	v.Version = v.digest()
	return t, v, err
}

// digest covers what decides how a file is read.
func (v sourceRecordResponse) digest() string {
	decided := []any{v.SourceRecord, v.Mapping}
	for _, h := range v.Headers {
		decided = append(decided, h.Header, h.Columns)
	}
	return fmt.Sprintf("%.8x", sha256.Sum256(api.MustMarshal(decided)))
}

func (h sourceRecordHandlers) get(w http.ResponseWriter, r *http.Request) error {
	_, v, err := h.read(r)
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, v)
}

func (h sourceRecordHandlers) put(w http.ResponseWriter, r *http.Request) error {
	t, before, err := h.read(r)
	if err != nil {
		return err
	}
	var next sourceRecordResponse
	if err := readJSON(r, &next); err != nil {
		return err
	}
	if next.Version != "" && next.Version != before.Version {
		return catalog.ErrDefinitionChanged("the source's record")
	}

	doc, err := next.Document(t, before.Source, before.SourceRecord)
	if err != nil {
		return err
	}
	mapping, err := editedMapping(r, t, before, next.Mapping)
	if err != nil {
		return err
	}
	if len(next.Headers) > 0 && !bytes.Equal(api.MustMarshal(next.Headers), api.MustMarshal(before.Headers)) {
		return errs.New(errs.Invalid, "bad-source-record", "headers are confirmed with a file, and cannot be edited").
			WithHint("send a file with columns= and remember=1, or forget all headers with an empty list")
	}

	for _, d := range append([]catalog.Document{doc}, mapping...) { // the first needs a level that any mapping can use
		if err := tables.PutDocument(r.Context(), h.catalog, d); err != nil {
			return err
		}
	}
	if next.Headers != nil && len(next.Headers) < len(before.Headers) {
		if err := tables.DeleteDocument(r.Context(), h.catalog, ingest.RememberedKind, t.ID, doc.Name); err != nil {
			return err
		}
	}
	return h.get(w, r)
}

// editedMapping returns the mapping's document if a PUT changes it, which only the table's managers may.
func editedMapping(
	r *http.Request, t *schema.Table, before sourceRecordResponse, m *ingest.Mapping,
) ([]catalog.Document, error) {
	text := api.MustMarshal(m)
	if m == nil || bytes.Equal(text, api.MustMarshal(before.Mapping)) {
		return nil, nil
	}
	if err := gate.Manages(callerOf(r), t.Name); err != nil {
		return nil, err
	}
	m, err := ingest.ParseMapping(text)
	if err != nil {
		return nil, err
	}
	return []catalog.Document{{Kind: ingest.MappingKind, Table: t.ID, Name: before.Source, Body: m.Encode()}}, nil
}
