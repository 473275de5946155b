package accounts

import (
	"net/http"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/auth"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
)

func (h Handlers) limitRoutes() []Route {
	return []Route{
		{
			Method: "GET", Path: "/v1/limits", List: h.listLimits,
			ID: "listLimits", Summary: "List the limits of users, roles and networks",
			Status: http.StatusOK,
		},
		{
			Method: "PUT", Path: "/v1/limits", Call: h.setLimits,
			ID: "setLimits", Summary: "Replace the limits of one user, role or network",
			Body: true, Status: http.StatusOK,
		},
	}
}

func (h Handlers) listLimits(*http.Request) (items []Item) {
	policy := h.policy()
	for name, held := range grantees(policy) {
		if !held.Limits.IsZero() {
			items = append(items, Item{name, api.LimitRule{Grantee: name, Limits: showLimits(held.Limits)}})
		}
	}
	for _, n := range policy.NetworkLimits() {
		network := n.Network.String()
		items = append(items, Item{network, api.LimitRule{Network: network, Limits: showLimits(n.Limits)}})
	}
	return items
}

func (h Handlers) setLimits(_ http.ResponseWriter, r *http.Request) (any, error) {
	var req api.LimitRule
	if err := h.Host.ReadJSON(r, &req); err != nil {
		return nil, err
	}
	if (req.Grantee == "") == (req.Network == "") {
		return nil, errs.New(errs.Invalid, "bad-limit", "limits need either a grantee or a network")
	}
	allowed, err := auth.ParseNetworks(req.Limits.Networks)
	if err != nil {
		return nil, err
	}

	replace := func(l *access.Limits) {
		l.RequestsPerSecond, l.ConcurrentQueries = req.Limits.RequestsPerSecond, req.Limits.ConcurrentQueries
		l.RowsPerHour, l.BytesPerHour = req.Limits.RowsPerHour, req.Limits.BytesPerHour
		l.Networks = allowed
	}
	if req.Grantee != "" {
		return req, h.edit(r, func(e *access.Edit) error { return e.AlterLimits(req.Grantee, replace) })
	}

	network, err := auth.ParseNetworks([]string{req.Network})
	if err != nil {
		return nil, err
	}
	return req, h.edit(r, func(e *access.Edit) error { return e.AlterNetworkLimits(network[0], replace) })
}

func showLimits(l access.Limits) api.Limits {
	return api.Limits{
		RequestsPerSecond: l.RequestsPerSecond,
		ConcurrentQueries: l.ConcurrentQueries,
		RowsPerHour:       l.RowsPerHour,
		BytesPerHour:      l.BytesPerHour,
		Networks:          texts(l.Networks),
	}
}
