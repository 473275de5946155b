package accounts

import (
	"net/http"
	"strings"

	"github.com/assaydb/assay/http/api"
	statements "github.com/assaydb/assay/planner/accounts"
	"github.com/assaydb/assay/raft/access"
)

func (h Handlers) policyRoutes() []Route {
	return []Route{
		{
			Method: "GET", Path: "/v1/policies", List: h.listRowPolicies,
			ID: "listRowPolicies", Summary: "List row policies",
			Status: http.StatusOK,
		},
		{
			Method: "POST", Path: "/v1/policies", Call: h.createRowPolicy,
			ID: "createRowPolicy", Summary: "Create a row policy",
			Body: true, Status: http.StatusCreated,
		},
		{
			Method: "DELETE", Path: "/v1/policies/{table}/{name}", Call: h.dropRowPolicy,
			ID: "dropRowPolicy", Summary: "Remove a row policy",
			Status: http.StatusNoContent,
		},
		{
			Method: "GET", Path: "/v1/masks", List: h.listMasks,
			ID: "listMasks", Summary: "List column masks",
			Status: http.StatusOK,
		},
		{
			Method: "POST", Path: "/v1/masks", Call: h.createMask,
			ID: "createMask", Summary: "Create a column mask",
			Body: true, Status: http.StatusCreated,
		},
		{
			Method: "DELETE", Path: "/v1/masks/{table}/{column}", Call: h.dropMask,
			ID: "dropMask", Summary: "Remove a column mask",
			Params: []string{"name"}, Status: http.StatusNoContent,
		},
	}
}

func (h Handlers) listRowPolicies(*http.Request) (items []Item) {
	for _, p := range h.policy().RowPolicies() {
		conditions := make([]api.RowCondition, len(p.Conditions))
		for i, c := range p.Conditions {
			conditions[i] = api.RowCondition{
				Column: c.Column.Name, Not: c.Not, Values: c.Values, Attribute: c.Attribute,
			}
		}
		items = append(items, Item{p.Table.Name + "/" + p.Name, api.RowPolicy{
			Name: p.Name, Table: p.Table.Name, Conditions: conditions, Audience: api.Audience(p.Audience),
		}})
	}
	return items
}

func (h Handlers) createRowPolicy(_ http.ResponseWriter, r *http.Request) (any, error) {
	var req api.RowPolicy
	if err := h.Host.ReadJSON(r, &req); err != nil {
		return nil, err
	}
	if err := refuseEmpty("users and roles", req.To); err != nil {
		return nil, err
	}

	p := access.RowPolicy{Name: req.Name, Table: access.Ref{Name: req.Table}, Audience: access.Audience(req.Audience)}
	for _, c := range req.Conditions {
		p.Conditions = append(p.Conditions,
			access.Condition{Column: access.Ref{Name: c.Column}, Not: c.Not, Values: c.Values, Attribute: c.Attribute})
	}
	if err := statements.CheckValues(h.Snapshot(), &p); err != nil {
		return nil, err
	}
	return req, h.edit(r, func(e *access.Edit) error { return e.CreateRowPolicy(p) })
}

func (h Handlers) dropRowPolicy(_ http.ResponseWriter, r *http.Request) (any, error) {
	return nil, h.edit(r, func(e *access.Edit) error {
		return e.DropRowPolicy(r.PathValue("name"), r.PathValue("table"))
	})
}

func (h Handlers) listMasks(*http.Request) (items []Item) {
	for _, m := range h.policy().Masks() {
		items = append(items, Item{m.Table.Name + "/" + m.Column.Name + "/" + m.Name, api.Mask{
			Name:     m.Name,
			Table:    m.Table.Name,
			Column:   m.Column.Name,
			Method:   string(m.Method),
			Length:   m.Length,
			Audience: api.Audience(m.Audience),
		}})
	}
	return items
}

func (h Handlers) createMask(_ http.ResponseWriter, r *http.Request) (any, error) {
	var req api.Mask
	if err := h.Host.ReadJSON(r, &req); err != nil {
		return nil, err
	}

	mask := access.Mask{
		Name:     req.Name,
		Table:    access.Ref{Name: req.Table},
		Column:   access.Ref{Name: req.Column},
		Masking:  access.Masking{Method: access.MaskMethod(strings.ToLower(req.Method)), Length: req.Length},
		Audience: access.Audience(req.Audience),
	}
	return req, h.edit(r, func(e *access.Edit) error { return e.CreateMask(mask) })
}

func (h Handlers) dropMask(_ http.ResponseWriter, r *http.Request) (any, error) {
	return nil, h.edit(r, func(e *access.Edit) error {
		return e.DropMask(r.URL.Query().Get("name"), r.PathValue("table"), r.PathValue("column"))
	})
}
