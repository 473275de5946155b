package server

import (
	"fmt"
	"net/http"

	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/errs"
)

// columnHandlers drops a column ahead of its masks. ALTER TABLE wants them dropped first, which shows its values.
type columnHandlers struct {
	catalog Catalog
	engine  Engine
}

func (h columnHandlers) routes() []route {
	return []route{{
		method: "DELETE", path: "/v1/tables/{t}/columns/{column}", handle: h.drop,
		id: "dropColumn", tag: "tables",
		summary: "Drop a column; a mask or row policy that names it refuses its readers until it is dropped too",
		rule:    gate.Needs(access.Administer), audit: trail.Ahead,
		request:   noBody(),
		responses: []response{{204, noBody(), "dropped"}},
	}}
}

func (h columnHandlers) drop(w http.ResponseWriter, r *http.Request) error {
	_, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}
	at := t.Column(r.PathValue("column"))
	if at < 0 {
		return errs.New(errs.NotFound, "unknown-column", "table %q has no column %q", t.Name, r.PathValue("column"))
	}

	// The mark hides the column's past, and does nothing while the column exists.
	c := t.Columns[at]
	mark := catalog.Document{Kind: catalog.PrunedColumnKind, Table: t.ID, Name: fmt.Sprint(c.ID), Body: c.Name}
	if err := tables.PutDocument(r.Context(), h.catalog, mark); err != nil {
		return err
	}

	// Stored names cannot contain quotes.
	text := fmt.Sprintf("ALTER TABLE `%s`.`%s` DROP COLUMN `%s`", t.DatabaseName(), t.LocalName(), c.Name)
	res, err := h.engine.Query(r.Context(), &planner.Request{SQL: text, DespiteRules: true})
	if err != nil {
		return err
	}
	for _, warning := range res.Warnings {
		addWarning(w.Header(), warning)
	}
	return writeDone(w, res.Close())
}
