package accounts

import (
	"net/http"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/auth"
	"github.com/assaydb/assay/raft/access"
)

func (h Handlers) meRoutes() []Route {
	return []Route{
		{
			Method: "GET", Path: "/v1/me", Call: h.me,
			ID: "getMe", Summary: "Show who the caller is and what it may do",
			Callers: SignedIn, Status: http.StatusOK,
		},
		{
			Method: "PUT", Path: "/v1/me/password", Call: h.changePassword,
			ID: "changePassword", Summary: "Change the caller's password and end the sessions started with it",
			Callers: SignedIn, Body: true, Secret: true, Status: http.StatusNoContent,
		},
	}
}

func (h Handlers) me(_ http.ResponseWriter, r *http.Request) (any, error) {
	id, rights := auth.IdentityFrom(r.Context()), h.Auth.Store().Rights(r.Context())
	me := api.Me{
		Name:      id.Name,
		Method:    string(id.Method),
		Session:   id.Session,
		ExpiresAt: id.Expires,
		Address:   id.Origin.Address.String(),
		Roles:     orEmpty(rights.Roles()),
		Rights:    []string{},
		Grants:    h.showGrants("", rights.Grants(h.Snapshot().Tables())),
		Limits:    showLimits(rights.Limits()),
	}
	for _, right := range access.AllRights() {
		if rights.CanAny(right) == nil {
			me.Rights = append(me.Rights, string(right))
		}
	}
	if user, ok := rights.Policy().UserByID(id.UserID); ok {
		me.Attributes = user.Attributes
	}
	return me, nil
}

func (h Handlers) changePassword(_ http.ResponseWriter, r *http.Request) (any, error) {
	var req api.PasswordChange
	if err := h.Host.ReadJSON(r, &req); err != nil {
		return nil, err
	}
	return nil, h.Auth.ChangePassword(r.Context(), req.Current, req.New)
}
