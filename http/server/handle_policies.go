package server

import (
	"net/http"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
)

func (h accountHandlers) policyRoutes() []route {
	return []route{
		{
			method: "GET", path: "/v1/policies", handle: paginated(h.listRowPolicies),
			id: "listRowPolicies", tag: "access",
			summary: "List row policies",
			rule:    gate.Needs(access.Administer), audit: trail.Refusals,
			params:    pageParams(),
			request:   noBody(),
			responses: okJSON[api.Page[api.RowPolicy]]("a page of row policies"),
		},
		{
			method: "POST", path: "/v1/policies", handle: h.createRowPolicy,
			id: "createRowPolicy", tag: "access",
			summary: "Create a row policy",
			rule:    gate.Needs(access.Administer), audit: trail.Urgent,
			request:   jsonBody[api.RowPolicy](),
			responses: []response{{201, jsonBody[api.RowPolicy](), "the policy"}},
		},
		{
			method: "DELETE", path: "/v1/policies/{table}/{name}", handle: h.dropRowPolicy,
			id: "dropRowPolicy", tag: "access",
			summary: "Remove a row policy",
			rule:    gate.Needs(access.Administer), audit: trail.Urgent,
			request:   noBody(),
			responses: []response{{204, noBody(), "done"}},
		},
		{
			method: "GET", path: "/v1/masks", handle: paginated(h.listMasks),
			id: "listMasks", tag: "access",
			summary: "List column masks",
			rule:    gate.Needs(access.Administer), audit: trail.Refusals,
			params:    pageParams(),
			request:   noBody(),
			responses: okJSON[api.Page[api.Mask]]("a page of masks"),
		},
		{
			method: "POST", path: "/v1/masks", handle: h.createMask,
			id: "createMask", tag: "access",
			summary: "Create a column mask",
			rule:    gate.Needs(access.Administer), audit: trail.Urgent,
			request:   jsonBody[api.Mask](),
			responses: []response{{201, jsonBody[api.Mask](), "the mask"}},
		},
		{
			method: "DELETE", path: "/v1/masks/{table}/{column}", handle: h.dropMask,
			id: "dropMask", tag: "access",
			summary: "Remove a column mask",
			rule:    gate.Needs(access.Administer), audit: trail.Urgent,
			params:    []string{"name"},
			request:   noBody(),
			responses: []response{{204, noBody(), "done"}},
		},
	}
}

func (h accountHandlers) listRowPolicies(*http.Request) (items []keyedItem) {
	for _, p := range h.policy().RowPolicies() {
		conditions := make([]api.RowCondition, len(p.Conditions))
		for i, c := range p.Conditions {
			conditions[i] = api.RowCondition{
				Column: c.Column.Name, Not: c.Not, Values: c.Values, Attribute: c.Attribute,
			}
		}
		items = append(items, keyedItem{p.Table.Name + "/" + p.Name, api.RowPolicy{
			Name: p.Name, Table: p.Table.Name, Conditions: conditions, Audience: api.Audience(p.Audience),
			Using: p.Using, Restrictive: p.Restrictive,
		}})
	}
	return items
}

func (h accountHandlers) createRowPolicy(w http.ResponseWriter, r *http.Request) error {
	var req api.RowPolicy
	if err := readAccountJSON(r, &req); err != nil {
		return err
	}
	if err := refuseEmpty("users and roles", req.To); err != nil {
		return err
	}

	p := access.RowPolicy{Name: req.Name, Table: access.Ref{Name: req.Table}, Audience: access.Audience(req.Audience)}
	for _, c := range req.Conditions {
		p.Conditions = append(p.Conditions,
			access.Condition{Column: access.Ref{Name: c.Column}, Not: c.Not, Values: c.Values, Attribute: c.Attribute})
	}
	p.Using, p.Restrictive = req.Using, req.Restrictive
	if err := h.apply(w, r, &sqlparse.PutRule{Create: true, RowPolicy: &p}); err != nil {
		return err
	}
	return writeJSON(w, http.StatusCreated, req)
}

func (h accountHandlers) dropRowPolicy(w http.ResponseWriter, r *http.Request) error {
	p := &access.RowPolicy{Name: r.PathValue("name"), Table: access.Ref{Name: r.PathValue("table")}}
	return writeDone(w, h.apply(w, r, &sqlparse.PutRule{Drop: true, RowPolicy: p}))
}

func (h accountHandlers) listMasks(*http.Request) (items []keyedItem) {
	for _, m := range h.policy().Masks() {
		items = append(items, keyedItem{m.Table.Name + "/" + m.Column.Name + "/" + m.Name, api.Mask{
			Name:     m.Name,
			Table:    m.Table.Name,
			Column:   m.Column.Name,
			Method:   string(m.Method),
			Length:   m.Length,
			Label:    m.Label,
			Audience: api.Audience(m.Audience),

			PerSource: formOfLabel(m),
		}})
	}
	return items
}

func formOfLabel(m *access.Mask) *bool {
	if m.Label == "" || m.Keyed {
		return nil
	}
	return new(false)
}

func (h accountHandlers) createMask(w http.ResponseWriter, r *http.Request) error {
	var req api.Mask
	if err := readAccountJSON(r, &req); err != nil {
		return err
	}

	mask := access.Mask{
		Name:     req.Name,
		Table:    access.Ref{Name: req.Table},
		Column:   access.Ref{Name: req.Column},
		Masking:  access.Masking{Method: access.MaskMethod(strings.ToLower(req.Method)), Length: req.Length},
		Audience: access.Audience(req.Audience),
	}
	mask.Label, mask.PerSource = req.Label, req.PerSource
	if err := h.apply(w, r, &sqlparse.PutRule{Create: true, Mask: &mask}); err != nil {
		return err
	}
	return writeJSON(w, http.StatusCreated, req)
}

func (h accountHandlers) dropMask(w http.ResponseWriter, r *http.Request) error {
	return writeDone(w, h.edit(r, func(e *access.Edit) error {
		return e.DropMask(r.URL.Query().Get("name"), r.PathValue("table"), r.PathValue("column"))
	}))
}
