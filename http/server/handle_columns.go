package server

import (
	"fmt"
	"net/http"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/access"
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

	// Stored names cannot contain quotes.
	text := fmt.Sprintf("ALTER TABLE `%s`.`%s` DROP COLUMN `%s`", t.DatabaseName(), t.LocalName(), t.Columns[at].Name)
	res, err := h.engine.Query(r.Context(), &planner.Request{SQL: text, DespiteRules: true})
	if err != nil {
		return err
	}
	for _, warning := range res.Warnings {
		w.Header().Add(api.WarningHeader, warningText(warning))
	}
	return writeDone(w, res.Close())
}
