package server

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/node/study"
	"github.com/assaydb/assay/planner/cohort"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/storage/errs"
)

// cohortHandlers serves questions about patients.
type cohortHandlers struct {
	studyHandlers
	catalog Catalog
	sql     sqlHandlers
}

// cohortResponse is a saved cohort. A PUT takes it back.
type cohortResponse struct {
	Name string `json:"name,omitempty"`
	cohort.Cohort
	Owner         string   `json:"owner,omitempty"`
	Version       uint64   `json:"version,omitempty"`
	Editable      bool     `json:"editable,omitempty"`
	SharedWith    []string `json:"shared_with,omitempty"` // only for whoever may edit it
	study.Queries          // for the table that the request names
}

// patientRequest is a body, so that no identifier is in a URL.
type patientRequest struct {
	Subject string `json:"subject"` // as _subject shows it to the caller
}

func (h cohortHandlers) routes() []route {
	return []route{
		{
			method: "GET", path: "/v1/cohorts", handle: h.list,
			id: "listCohorts", tag: "studies",
			summary: "List the caller's saved cohorts, and those shared with the caller",
			rule:    gate.SignedIn, audit: trail.Refusals,
			params:    pageParams(),
			request:   noBody(),
			responses: okJSON[api.Page[cohortResponse]]("a page of cohorts"),
		},
		{
			method: "GET", path: "/v1/cohorts/{name}", handle: h.get,
			id: "getCohort", tag: "studies",
			summary: "Get the criteria of a cohort",
			params:  []string{"table"},
			rule:    gate.SignedIn, audit: trail.Refusals,
			request:   noBody(),
			responses: okJSON[cohortResponse]("the cohort"),
		},
		{
			method: "PUT", path: "/v1/cohorts/{name}", handle: h.put,
			id: "putCohort", tag: "studies",
			summary: "Save a cohort",
			rule:    gate.SignedIn, audit: trail.Ahead,
			headers: []string{"If-Match", "If-None-Match"},
			request: jsonBody[cohortResponse](),
			responses: []response{
				{200, jsonBody[cohortResponse](), "it was changed"},
				{201, jsonBody[cohortResponse](), "it was created"},
			},
		},
		{
			method: "DELETE", path: "/v1/cohorts/{name}", handle: h.remove,
			id: "deleteCohort", tag: "studies",
			summary: "Delete a cohort",
			rule:    gate.SignedIn, audit: trail.Ahead,
			headers:   []string{"If-Match"},
			request:   noBody(),
			responses: []response{{204, noBody(), "removed"}},
		},
		{
			method: "PUT", path: "/v1/cohorts/{name}/shares/{grantee}", handle: h.share,
			id: "shareCohort", tag: "studies",
			summary: "Let a user or role use a cohort, with their own rights",
			rule:    gate.SignedIn, audit: trail.Ahead,
			request:   noBody(),
			responses: []response{{204, noBody(), "shared"}},
		},
		{
			method: "DELETE", path: "/v1/cohorts/{name}/shares/{grantee}", handle: h.share,
			id: "unshareCohort", tag: "studies",
			summary: "Stop sharing a cohort with a user or role",
			rule:    gate.SignedIn, audit: trail.Urgent,
			request:   noBody(),
			responses: []response{{204, noBody(), "no longer shared"}},
		},
		{
			method: "POST", path: "/v1/cohort-counts", handle: h.count,
			id: "countCohort", tag: "studies",
			summary: "Count the patients who remain after each criterion",
			rule:    gate.SignedIn, audit: trail.Delegated,
			request:   jsonBody[cohortResponse](),
			responses: okJSON[study.CohortCount]("the counts, and the SQL"),
		},
		{
			method: "POST", path: "/v1/cohort-queries", handle: h.queries,
			id: "getCohortQueries", tag: "studies",
			summary: "Get the SQL for the patients of a cohort and their index events, for use with a table",
			rule:    gate.SignedIn, audit: trail.Refusals,
			params:    []string{"table"},
			request:   jsonBody[cohortResponse](),
			responses: okJSON[study.Queries]("the SQL"),
		},
		{
			method: "POST", path: "/v1/cohorts/{name}/release", handle: h.release,
			id: "releaseCohort", tag: "studies",
			summary: "Count a cohort as a release",
			rule:    gate.Needs(access.Manage), audit: trail.Ahead,
			params:    []string{"table"},
			request:   noBody(),
			responses: okJSON[study.Count]("the release"),
		},
		{
			method: "POST", path: "/v1/tables/{t}/patient-results", handle: h.patient,
			id: "getPatientResults", tag: "studies",
			summary: "Get one patient's results over time, with their reference ranges",
			rule:    gate.SeesTable, audit: trail.Statement,
			params:    []string{"format", "timeout", "tz"},
			request:   jsonBody[patientRequest](),
			responses: []response{{200, rowsBody(), "the rows, in the requested format"}},
		},
	}
}

func showCohort(r *http.Request, d saved.Definition[cohort.Cohort]) cohortResponse {
	caller := callerOf(r).Rights
	shown := cohortResponse{
		Name: d.Name, Cohort: d.Body, Owner: d.Owner.Name, Version: d.Version, Editable: d.ManagedBy(caller),
	}
	if shown.Editable {
		shown.SharedWith = caller.Policy().DefinitionGrantees(d.DefinitionRef)
	}
	return shown
}

func (h cohortHandlers) list(w http.ResponseWriter, r *http.Request) error {
	var all []cohortResponse
	for _, d := range cohort.Definitions(h.access).All() {
		if readerOf(r, h.catalog).Sees(d) {
			all = append(all, showCohort(r, d))
		}
	}
	return writePage(w, r, slices.Values(all), func(c cohortResponse) string { return strings.ToLower(c.Name) }, asIs)
}

func (h cohortHandlers) get(w http.ResponseWriter, r *http.Request) error {
	d, err := readerOf(r, h.catalog).Saved(h.access, r.PathValue("name"))
	if err != nil {
		return err
	}
	shown := showCohort(r, d)
	if table := paramsOf(r).text("table"); table != "" {
		if shown.Queries, err = h.studies(r).QueriesFor(r.Context(), d.Body, table); err != nil {
			return err
		}
	}
	w.Header().Set("ETag", d.ETag())
	return writeJSON(w, http.StatusOK, shown)
}

func (h cohortHandlers) put(w http.ResponseWriter, r *http.Request) error {
	var body cohortResponse
	if err := readJSON(r, &body); err != nil {
		return err
	}
	if _, err := readerOf(r, h.catalog).Compile(body.Cohort); err != nil {
		return err
	}
	name, options := r.PathValue("name"), putOptionsOf(r)
	if strings.EqualFold(cmp.Or(body.Name, name), name) { // otherwise it is a copy
		options.If.Version = body.Version
	}
	d, created, err := cohort.Definitions(h.access).Put(r.Context(), name, body.Cohort, options)
	if err != nil {
		return err
	}
	w.Header().Set("ETag", d.ETag())
	return writeJSON(w, statusOfPut(created), showCohort(r, d))
}

func (h cohortHandlers) remove(w http.ResponseWriter, r *http.Request) error {
	return writeDone(w, cohort.Definitions(h.access).Delete(r.Context(), r.PathValue("name"), preconditionOf(r)))
}

func (h cohortHandlers) share(w http.ResponseWriter, r *http.Request) error {
	name, with, shared := r.PathValue("name"), r.PathValue("grantee"), r.Method == http.MethodPut
	return writeDone(w, cohort.Definitions(h.access).Share(r.Context(), name, with, shared))
}

func (h cohortHandlers) count(w http.ResponseWriter, r *http.Request) error {
	var body cohortResponse
	if err := readJSON(r, &body); err != nil {
		return err
	}
	count, err := h.studies(r).CountCohort(r.Context(), body.Cohort)
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, count)
}

func (h cohortHandlers) queries(w http.ResponseWriter, r *http.Request) error {
	var body cohortResponse
	if err := readJSON(r, &body); err != nil {
		return err
	}
	queries, err := h.studies(r).QueriesFor(r.Context(), body.Cohort, paramsOf(r).text("table"))
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, queries)
}

func (h cohortHandlers) release(w http.ResponseWriter, r *http.Request) error {
	d, err := readerOf(r, h.catalog).Saved(h.access, r.PathValue("name"))
	if err != nil {
		return err
	}
	count, err := h.studies(r).ReleaseCohort(r.Context(), d.Body, cmp.Or(paramsOf(r).text("table"), d.Name+"_count"))
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, count)
}

func (h cohortHandlers) patient(w http.ResponseWriter, r *http.Request) error {
	_, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}
	var body patientRequest
	if err := readJSON(r, &body); err != nil {
		return err
	}
	if !t.HasSubject() {
		return errs.New(errs.Meaning, "bad-subject", "table %q has no subject", t.Name)
	}
	results, err := readerOf(r, h.catalog).Results(t)
	if err != nil {
		return err
	}

	req, err := parseOptions(r, paramsOf(r))
	if err != nil {
		return err
	}
	zone, err := measure.ZoneOf(h.catalog.Snapshot(), t)
	if err != nil {
		return err
	}
	req.SQL, req.Zone = results.History(), cmp.Or(req.Zone, zone, "UTC")
	req.Params["patient"] = strings.TrimSpace(body.Subject)
	format, err := negotiateFormat(r, paramsOf(r))
	if err != nil {
		return err
	}
	return h.sql.answer(w, r, h.engine, req, format)
}
