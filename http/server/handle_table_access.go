package server

import (
	"net/http"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/planner/accounts"
	"github.com/assaydb/assay/planner/guard"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

func (h accountHandlers) tableAccessRoute() route {
	return route{
		method: "GET", path: "/v1/access/{name}/{table}", handle: h.tableAccess,
		id: "getTableAccess", tag: "access",
		summary: "Show which rows and columns of a table a user or role sees, and why",
		rule:    gate.Needs(access.Administer, access.Audit), audit: trail.Refusals,
		request:   noBody(),
		responses: okJSON[api.TableAccess]("what it sees"),
	}
}

func (h accountHandlers) tableAccess(w http.ResponseWriter, r *http.Request) error {
	subject, err := h.policy().ForName(r.PathValue("name"))
	if err != nil {
		return err
	}
	t, ok := accounts.Grantable(h.catalog.Snapshot(), r.PathValue("table"))
	if !ok {
		return errs.New(errs.NotFound, "unknown-table", "there is no table %q", r.PathValue("table"))
	}

	out := api.TableAccess{Parts: []api.TablePart{}}
	for _, row := range accounts.Explain(h.auth.Store().Rights(r.Context()), subject, t, h.catalog.Snapshot()).Rows {
		out.Reasons = append(out.Reasons, api.AccessReason{Subject: row[0], Effect: row[1], Rule: row[2]})
	}
	for _, part := range guard.New(subject, h.catalog.Snapshot()).Explain(t).Parts {
		if !part.HasNoRows() {
			out.Parts = append(out.Parts, showPart(t, part))
		}
	}
	return writeJSON(w, http.StatusOK, out)
}

func showPart(t *schema.Table, p access.Part) api.TablePart {
	out := api.TablePart{Through: p.Through, Rows: p.Predicate(), Clear: []string{}, Masked: map[string]string{}}
	for _, c := range t.Columns {
		switch how, masked := p.Masks[c.ID]; {
		case p.Hidden[c.ID]:
			out.Hidden = append(out.Hidden, c.Name)
		case masked:
			out.Masked[c.Name] = how.String()
		default:
			out.Clear = append(out.Clear, c.Name)
		}
	}
	return out
}
