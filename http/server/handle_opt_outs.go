package server

import (
	"net/http"

	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/node/optout"
	"github.com/assaydb/assay/raft/access"
)

// optOutHandlers serves the opt-out list. Every route takes a body, so that no patient's number is in a URL.
type optOutHandlers struct {
	loader Loader
	engine Engine
}

func (h optOutHandlers) routes() []route {
	return []route{
		{
			method: "POST", path: "/v1/opt-outs/search", handle: h.search,
			id: "searchOptOuts", tag: "erasures", secret: true,
			summary: "List the opt-outs whose numbers contain a text, with when and by whom they were recorded",
			rule:    gate.Needs(access.Manage), audit: trail.Delegated,
			request:   jsonBody[optout.Number](),
			responses: okJSON[optout.Found]("the newest opt-outs that match"),
		},
		{
			method: "POST", path: "/v1/opt-outs", handle: h.record,
			id: "recordOptOut", tag: "erasures", secret: true,
			summary: "Put a patient on the opt-out list, unless they are on it",
			rule:    gate.Needs(access.Manage), audit: trail.Delegated,
			request:   jsonBody[optout.Number](),
			responses: okJSON[optout.Recorded]("whether an entry was added"),
		},
		{
			method: "POST", path: "/v1/opt-outs/withdraw", handle: h.withdraw,
			id: "withdrawOptOut", tag: "erasures", secret: true,
			summary: "Take a patient off the opt-out list, under all their numbers",
			rule:    gate.Needs(access.Manage), audit: trail.Delegated,
			params:    []string{"dry_run"},
			request:   jsonBody[optout.Number](),
			responses: okJSON[optout.Withdrawal]("the numbers, and whether the patient's rows are visible again"),
		},
	}
}

// serve answers with what act makes of the number in the body.
func (h optOutHandlers) serve(
	w http.ResponseWriter, r *http.Request, act func(optout.List, optout.Number) (any, error),
) error {
	var number optout.Number
	if err := readJSON(r, &number); err != nil {
		return err
	}
	answer, err := act(optout.List{Loader: h.loader, Run: runnerOf(r, h.engine)}, number)
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, answer)
}

func (h optOutHandlers) search(w http.ResponseWriter, r *http.Request) error {
	return h.serve(w, r, func(l optout.List, n optout.Number) (any, error) { return l.Search(r.Context(), n) })
}

func (h optOutHandlers) record(w http.ResponseWriter, r *http.Request) error {
	return h.serve(w, r, func(l optout.List, n optout.Number) (any, error) { return l.Record(r.Context(), n) })
}

func (h optOutHandlers) withdraw(w http.ResponseWriter, r *http.Request) error {
	q := paramsOf(r)
	dryRun := q.flag("dry_run")
	if q.err != nil {
		return q.err
	}
	return h.serve(w, r, func(l optout.List, n optout.Number) (any, error) {
		return l.Withdraw(r.Context(), n, dryRun)
	})
}
