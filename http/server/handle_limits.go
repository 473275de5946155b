package server

import (
	"net/http"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/auth"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
)

func (h accountHandlers) limitRoutes() []route {
	return []route{
		{
			method: "GET", path: "/v1/limits", handle: paginated(h.listLimits),
			id: "listLimits", tag: "access",
			summary: "List the limits of users, roles and networks",
			rule:    gate.Needs(access.Administer), audit: trail.Refusals,
			params:    pageParams(),
			request:   noBody(),
			responses: okJSON[api.Page[api.LimitRule]]("a page of limits"),
		},
		{
			method: "PUT", path: "/v1/limits", handle: h.setLimits,
			id: "setLimits", tag: "access",
			summary: "Replace the limits of one user, role or network",
			rule:    gate.Needs(access.Administer), audit: trail.Urgent,
			request:   jsonBody[api.LimitRule](),
			responses: okJSON[api.LimitRule]("the limits"),
		},
	}
}

func (h accountHandlers) listLimits(*http.Request) (items []keyedItem) {
	policy := h.policy()
	for name, held := range grantees(policy) {
		if !held.Limits.IsZero() {
			items = append(items, keyedItem{name, api.LimitRule{Grantee: name, Limits: showLimits(held.Limits)}})
		}
	}
	for _, n := range policy.NetworkLimits() {
		network := n.Network.String()
		items = append(items, keyedItem{network, api.LimitRule{Network: network, Limits: showLimits(n.Limits)}})
	}
	return items
}

func (h accountHandlers) setLimits(w http.ResponseWriter, r *http.Request) error {
	var req api.LimitRule
	if err := readAccountJSON(r, &req); err != nil {
		return err
	}
	if (req.Grantee == "") == (req.Network == "") {
		return errs.New(errs.Invalid, "bad-limit", "limits need either a grantee or a network")
	}
	allowed, err := auth.ParseNetworks(req.Limits.Networks)
	if err != nil {
		return err
	}

	replace := func(l *access.Limits) {
		l.RequestsPerSecond, l.ConcurrentQueries = req.Limits.RequestsPerSecond, req.Limits.ConcurrentQueries
		l.RowsPerHour, l.BytesPerHour = req.Limits.RowsPerHour, req.Limits.BytesPerHour
		l.ScanBytesPerQuery = req.Limits.ScanBytesPerQuery
		l.ScanBytesPerDay, l.ScanBytesPerMonth = req.Limits.ScanBytesPerDay, req.Limits.ScanBytesPerMonth
		l.Networks = allowed
		l.StrictWarnings = req.Limits.StrictWarnings
	}
	if req.Grantee != "" {
		err = h.edit(r, func(e *access.Edit) error { return e.AlterLimits(req.Grantee, replace) })
		if err != nil {
			return err
		}
		return writeJSON(w, http.StatusOK, req)
	}

	network, err := auth.ParseNetworks([]string{req.Network})
	if err != nil {
		return err
	}
	err = h.edit(r, func(e *access.Edit) error { return e.AlterNetworkLimits(network[0], replace) })
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, req)
}

func showLimits(l access.Limits) api.Limits {
	return api.Limits{
		RequestsPerSecond: l.RequestsPerSecond,
		ConcurrentQueries: l.ConcurrentQueries,
		RowsPerHour:       l.RowsPerHour,
		BytesPerHour:      l.BytesPerHour,
		Networks:          texts(l.Networks),
		ScanBytesPerQuery: l.ScanBytesPerQuery,
		ScanBytesPerDay:   l.ScanBytesPerDay,
		ScanBytesPerMonth: l.ScanBytesPerMonth,
		StrictWarnings:    l.StrictWarnings,
	}
}
