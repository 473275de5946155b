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
	"github.com/assaydb/assay/raft/access"
)

// studyHandlers serves studies, from their application to their end.
type studyHandlers struct {
	access *access.Store
	engine Engine
	jobs   Jobs
}

// studyDecision names the version that its sender has reviewed.
type studyDecision struct {
	Version uint64 `json:"version"`
	Reason  string `json:"reason,omitempty"` // of a rejection
}

// studyApplicant names the member who takes a study over.
type studyApplicant struct {
	Applicant string `json:"applicant"`
}

func (h studyHandlers) routes() []route {
	return []route{
		{
			method: "GET", path: "/v1/hospital-names", handle: h.hospitals,
			id: "listHospitalNames", tag: "studies",
			summary: "List the codes and names of the hospitals, for applicants and auditors",
			rule:    gate.SignedIn, audit: trail.Refusals,
			params:    pageParams(),
			request:   noBody(),
			responses: okJSON[api.Page[study.Hospital]]("a page of hospitals"),
		},
		{
			method: "GET", path: "/v1/studies", handle: h.list,
			id: "listStudies", tag: "studies",
			summary: "List the studies that concern the caller or its hospital",
			rule:    gate.SignedIn, audit: trail.Refusals,
			params:    pageParams(),
			request:   noBody(),
			responses: okJSON[api.Page[study.View]]("a page of studies"),
		},
		{
			method: "GET", path: "/v1/studies/{name}", handle: h.get,
			id: "getStudy", tag: "studies",
			summary: "Get a study",
			rule:    gate.SignedIn, audit: trail.Refusals,
			request:   noBody(),
			responses: okJSON[study.View]("the study"),
		},
		{
			method: "PUT", path: "/v1/studies/{name}", handle: h.put,
			id: "putStudy", tag: "studies",
			summary: "Apply for a study, or change one",
			rule:    gate.SignedIn, audit: trail.Ahead,
			params:  []string{"owner"},
			headers: []string{"If-None-Match"},
			request: jsonBody[study.View](),
			responses: []response{
				{200, jsonBody[study.View](), "it was changed"}, {201, jsonBody[study.View](), "it was created"},
			},
		},
		{
			method: "DELETE", path: "/v1/studies/{name}", handle: h.remove,
			id: "deleteStudy", tag: "studies",
			summary: "Remove a study that is not running, with its tables and extracts",
			rule:    gate.SignedIn, audit: trail.Ahead,
			request:   noBody(),
			responses: []response{{204, noBody(), "removed"}},
		},
		{
			method: "GET", path: "/v1/studies/{name}/review", handle: h.review,
			id: "reviewStudy", tag: "studies",
			summary: "Show what approving a study would expose",
			rule:    gate.Needs(access.Manage), audit: trail.Delegated,
			headers:   []string{api.PreferHeader},
			request:   noBody(),
			responses: orJob(okJSON[study.Review]("its columns, rows and patients")),
		},
		{
			method: "POST", path: "/v1/studies/{name}/count", handle: h.count,
			id: "countStudy", tag: "studies",
			summary: "Return the number of a study's patients to its applicant, as a release",
			rule:    gate.Needs(access.Manage), audit: trail.Ahead,
			headers:   []string{api.PreferHeader},
			request:   noBody(),
			responses: orJob(okJSON[study.View]("the study")),
		},
		{
			method: "POST", path: "/v1/studies/{name}/approve", handle: h.approve,
			id: "approveStudy", tag: "studies",
			summary: "Approve a study, or renew its cohort",
			rule:    gate.Needs(access.Manage), audit: trail.Ahead,
			headers:   []string{api.PreferHeader},
			request:   jsonBody[studyDecision](),
			responses: orJob(okJSON[study.View]("the study")),
		},
		{
			method: "POST", path: "/v1/studies/{name}/reject", handle: h.thenGet(h.reject),
			id: "rejectStudy", tag: "studies",
			summary: "Turn an application down",
			rule:    gate.Needs(access.Manage), audit: trail.Ahead,
			request:   jsonBody[studyDecision](),
			responses: okJSON[study.View]("the study"),
		},
		{
			method: "POST", path: "/v1/studies/{name}/end", handle: h.thenGet(h.end),
			id: "endStudy", tag: "studies",
			summary: "End a study now",
			rule:    gate.SignedIn, audit: trail.Urgent,
			request:   noBody(),
			responses: okJSON[study.View]("the study"),
		},
		{
			method: "PUT", path: "/v1/studies/{name}/applicant", handle: h.thenGet(h.handOver),
			id: "handOverStudy", tag: "studies",
			summary: "Make another member the applicant, who can change and end the study",
			rule:    gate.SignedIn, audit: trail.Ahead,
			request:   jsonBody[studyApplicant](),
			responses: okJSON[study.View]("the study"),
		},
		{
			method: "PUT", path: "/v1/studies/{name}/answers/{source}", handle: h.thenGet(h.answer),
			id: "answerStudy", tag: "studies",
			summary: "Consent to a study, or decline it, for a hospital",
			rule:    gate.SignedIn, audit: trail.Ahead,
			request:   jsonBody[study.Reply](),
			responses: okJSON[study.View]("the study"),
		},
		{
			method: "GET", path: "/v1/study-rules", handle: h.getRules,
			id: "getStudyRules", tag: "studies",
			summary: "Get whether studies need the hospitals' consent",
			rule:    gate.SignedIn, audit: trail.Refusals,
			request:   noBody(),
			responses: okJSON[study.Rules]("the rules"),
		},
		{
			method: "PUT", path: "/v1/study-rules", handle: h.putRules,
			id: "putStudyRules", tag: "studies",
			summary: "Say whether studies need the hospitals' consent",
			rule:    gate.Needs(access.Manage), audit: trail.Ahead,
			request:   jsonBody[study.Rules](),
			responses: okJSON[study.Rules]("the rules"),
		},
	}
}

func (h studyHandlers) studies(r *http.Request) study.Studies {
	return study.Studies{Access: h.access, Run: runnerOf(r, h.engine)}
}

func (h studyHandlers) list(w http.ResponseWriter, r *http.Request) error {
	all := slices.Values(h.studies(r).List(r.Context()))
	return writePage(w, r, all, func(v study.View) string { return v.Name }, asIs)
}

func (h studyHandlers) get(w http.ResponseWriter, r *http.Request) error {
	return h.show(w, r, http.StatusOK)
}

func (h studyHandlers) show(w http.ResponseWriter, r *http.Request, status int) error {
	v, err := h.studies(r).Get(r.Context(), r.PathValue("name"))
	if err != nil {
		return err
	}
	return writeJSON(w, status, v)
}

func statusOfPut(created bool) int {
	if created {
		return http.StatusCreated
	}
	return http.StatusOK
}

func (h studyHandlers) put(w http.ResponseWriter, r *http.Request) error {
	var body study.View
	if err := readJSON(r, &body); err != nil {
		return err
	}
	name := r.PathValue("name")
	options := study.PutOptions{New: preconditionOf(r).IfNoneMatch == "*", Applicant: namedOwner(r)}
	if strings.EqualFold(cmp.Or(body.Name, name), name) { // otherwise it is a copy
		options.Version = body.Version
	}
	created, err := h.studies(r).Put(r.Context(), name, body.Spec, options)
	if err != nil {
		return err
	}
	return h.show(w, r, statusOfPut(created))
}

func (h studyHandlers) remove(w http.ResponseWriter, r *http.Request) error {
	return writeDone(w, h.studies(r).Remove(r.Context(), r.PathValue("name")))
}

// orJob adds the response of a route that calls runTask.
func orJob(direct []response) []response {
	return append(direct, response{202, jsonBody[jobResponse](), "with Prefer: respond-async, the job that does it"})
}

// runTask answers with a task's result, or else with its study. It starts a job instead if the client prefers one.
func (h studyHandlers) runTask(w http.ResponseWriter, r *http.Request, task study.Task, status int) error {
	studies := h.studies(r)
	task.Study = r.PathValue("name")
	if api.PrefersJob(r.Header) {
		spec, err := studies.PrepareJob(r.Context(), &task)
		if err != nil {
			return err
		}
		return startInPieces(w, r, h.jobs, spec, task)
	}

	result, err := studies.Do(r.Context(), task)
	if err != nil {
		return err
	}
	if result == nil {
		return h.show(w, r, status)
	}
	return writeJSON(w, status, result)
}

func (h studyHandlers) review(w http.ResponseWriter, r *http.Request) error {
	return h.runTask(w, r, study.Task{Kind: study.ReviewJob}, http.StatusOK)
}

func (h studyHandlers) count(w http.ResponseWriter, r *http.Request) error {
	return h.runTask(w, r, study.Task{Kind: study.CountJob}, http.StatusOK)
}

func (h studyHandlers) approve(w http.ResponseWriter, r *http.Request) error {
	var d studyDecision
	if err := readJSON(r, &d); err != nil {
		return err
	}
	return h.runTask(w, r, study.Task{Kind: study.ApprovalJob, Version: d.Version}, http.StatusOK)
}

// thenGet answers with the study that a step has changed.
func (h studyHandlers) thenGet(step func(r *http.Request, name string) error) handlerFunc {
	return func(w http.ResponseWriter, r *http.Request) error {
		if err := step(r, r.PathValue("name")); err != nil {
			return err
		}
		return h.get(w, r)
	}
}

func (h studyHandlers) end(r *http.Request, name string) error {
	return h.studies(r).End(r.Context(), name)
}

func (h studyHandlers) handOver(r *http.Request, name string) error {
	var next studyApplicant
	if err := readJSON(r, &next); err != nil {
		return err
	}
	return h.studies(r).HandOver(r.Context(), name, next.Applicant)
}

func (h studyHandlers) reject(r *http.Request, name string) error {
	var d studyDecision
	if err := readJSON(r, &d); err != nil {
		return err
	}
	return h.studies(r).Reject(r.Context(), name, d.Version, d.Reason)
}

func (h studyHandlers) answer(r *http.Request, name string) error {
	var reply study.Reply
	if err := readJSON(r, &reply); err != nil {
		return err
	}
	return h.studies(r).Answer(r.Context(), name, r.PathValue("source"), reply)
}

func (h studyHandlers) getRules(w http.ResponseWriter, _ *http.Request) error {
	return writeJSON(w, http.StatusOK, study.RulesOf(h.access.Catalog().Snapshot()))
}

func (h studyHandlers) putRules(w http.ResponseWriter, r *http.Request) error {
	var rules study.Rules
	if err := readJSON(r, &rules); err != nil {
		return err
	}
	if err := h.studies(r).SetRules(r.Context(), rules); err != nil {
		return err
	}
	return h.getRules(w, r)
}

func (h studyHandlers) hospitals(w http.ResponseWriter, r *http.Request) error {
	list, err := h.studies(r).Hospitals(r.Context())
	if err != nil {
		return err
	}
	return writePage(w, r, slices.Values(list), func(each study.Hospital) string { return each.Source }, asIs)
}
