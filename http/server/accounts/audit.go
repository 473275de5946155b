package accounts

import (
	"net/http"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/raft/access"
)

func (h Handlers) auditRoutes() []Route {
	return []Route{{
		Method: "POST", Path: "/v1/audit/verify", Call: h.verifyAudit,
		ID: "verifyAudit", Summary: "Check the hash chains of the audit log",
		Callers: SignedIn, Body: true, Status: http.StatusOK,
	}}
}

func (h Handlers) verifyAudit(_ http.ResponseWriter, r *http.Request) (any, error) {
	if err := h.Auth.Store().Rights(r.Context()).Can(access.Audit); err != nil {
		return nil, err
	}
	var req api.AuditCheck
	if r.ContentLength != 0 {
		if err := h.Host.ReadJSON(r, &req); err != nil {
			return nil, err
		}
	}

	report, err := h.Auth.AuditLog().Verify(r.Context(), req.Heads)
	return (*api.AuditReport)(report), err
}
