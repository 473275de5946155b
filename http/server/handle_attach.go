package server

import (
	"net/http"
	"reflect"
	"time"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/ingest/attach"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// attach creates a table from external Parquet files, or refreshes the file list of an attached table.
func (h tableHandlers) attach(w http.ResponseWriter, r *http.Request) error {
	var body api.AttachRequest
	if err := readJSON(r, &body); err != nil {
		return err
	}
	out, err := h.attachOrRefresh(r, &body)
	if err != nil {
		return err
	}

	v := api.AttachedTable{
		Table: describeTable(r, h.catalog.Snapshot(), out.Table),
		AttachOutcome: api.AttachOutcome{
			Files: out.Files, Unchanged: out.Unchanged, CatalogIndex: callerOf(r).Index(out.CatalogIndex),
		},
	}
	for _, f := range out.LeftOut {
		v.LeftOut = append(v.LeftOut,
			api.LeftOutFile{Path: f.Path, Reason: f.Reason, Bookkeeping: f.Reason == storage.ReasonBookkeeping})
	}
	for _, warning := range out.Warnings {
		v.Warnings = append(v.Warnings, api.AttachWarning(warning))
	}

	if out.Created {
		return writeJSON(w, http.StatusCreated, v)
	}
	return writeJSON(w, http.StatusOK, v)
}

func (h tableHandlers) attachOrRefresh(r *http.Request, body *api.AttachRequest) (*attach.Result, error) {
	name := r.PathValue("t")
	if body.Location == "" {
		if t, err := callerOf(r).Table(name); err == nil && t.IsAttached() && reflect.ValueOf(*body).IsZero() {
			return h.loader.Reattach(r.Context(), name, conditionOf(r))
		}
		return nil, errs.New(errs.Invalid, "no-location", "location is required").
			WithHint(`send {"location":"file:///DIR/"} or an s3://BUCKET/PREFIX/; {} refreshes an attached table`)
	}

	if err := h.roots.CheckAttach(callerOf(r), body.Location); err != nil {
		return nil, err
	}
	return h.loader.Attach(r.Context(), &attach.Request{
		Table: name, Location: body.Location, Format: body.Format, If: conditionOf(r),
		Options: schema.AttachOptions{
			Exclude: body.Exclude, Columns: body.Columns, TimeZone: body.TimeZone, Subseconds: body.Subseconds,
			Hex: body.Hex, PartitionTypes: body.PartitionTypes,
		},
	})
}

func describeHolding(snap *catalog.Snapshot, t *schema.Table) *api.Holding {
	v := &api.Holding{Version: t.Held.Version, Since: time.UnixMicro(snap.AttachedSince(t)).UTC()}
	if options, recorded := t.AttachOptions(); recorded {
		v.Options = &options
	}
	return v
}
