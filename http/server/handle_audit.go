package server

import (
	"net/http"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/raft/access"
)

func (h accountHandlers) auditRoutes() []route {
	return []route{{
		method: "POST", path: "/v1/audit/verify", handle: h.verifyAudit,
		id: "verifyAudit", tag: "access",
		summary: "Check the hash chains of the audit log",
		rule:    gate.Needs(access.Audit), audit: trail.Urgent,
		request:   jsonBody[api.AuditCheck](),
		responses: okJSON[api.AuditReport]("the report"),
	}}
}

func (h accountHandlers) verifyAudit(w http.ResponseWriter, r *http.Request) error {
	var req api.AuditCheck
	if r.ContentLength != 0 {
		if err := readAccountJSON(r, &req); err != nil {
			return err
		}
	}

	report, err := h.auth.AuditLog().Verify(r.Context(), req.Heads)
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, (*api.AuditReport)(report))
}
