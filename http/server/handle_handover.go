package server

import (
	"cmp"
	"net/http"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/storage/errs"
)

// handoverHandlers gives all that a user owns to another.
type handoverHandlers struct {
	owners  ownerHandlers
	studies studyHandlers
}

// handedOver is one of the things that a user has owned.
type handedOver struct {
	Kind        string `json:"kind"` // that of an owned object, or study or chart
	Name        string `json:"name"` // the title of a study or chart
	RunsAsOwner bool   `json:"runs_as_owner,omitempty"`
	Refusal     string `json:"refusal,omitempty"` // why it has stayed with its owner

	give func() error
}

type handoverResponse struct {
	Items    []handedOver      `json:"items"`
	Warnings []planner.Warning `json:"warnings,omitempty"`
}

func (h handoverHandlers) routes() []route {
	return []route{{
		method: "POST", path: "/v1/users/{name}/handover", handle: h.handOver,
		id: "handOverUser", tag: "access",
		summary: "Give all objects, studies and saved charts of a user to another, as far as that user may have them",
		rule:    gate.Needs(access.Administer), audit: trail.Ahead,
		params:    []string{"dry_run"},
		request:   jsonBody[api.OwnerChange](),
		responses: okJSON[handoverResponse]("the user's things; a dry run lists them, and needs no owner"),
	}}
}

// handOver goes on after a refusal, so that one study's schedule does not keep all else with somebody who has left.
func (h handoverHandlers) handOver(w http.ResponseWriter, r *http.Request) error {
	var change api.OwnerChange
	if err := readAccountJSON(r, &change); err != nil {
		return err
	}
	q, policy := paramsOf(r), callerOf(r).Rights.Policy()
	dryRun := q.flag("dry_run")
	from, isKnown := policy.User(r.PathValue("name"))
	to, isNamed := policy.User(change.Owner)
	switch {
	case q.err != nil:
		return q.err
	case !isKnown:
		return errs.New(errs.NotFound, "unknown-user", "there is no user %.130q", r.PathValue("name"))
	case !dryRun && (!isNamed || to.ID == from.ID || !policy.For(to.Principal()).Active()):
		return errs.New(errs.Invalid, "bad-parameter", "the new owner must be another user, who is not locked out")
	}

	answer := &handoverResponse{Items: []handedOver{}}
	if err := h.listThings(r, from, to, answer); err != nil {
		return err
	}
	for i, item := range answer.Items {
		if dryRun {
			break
		}
		answer.Items[i].Refusal = item.giveTo(policy.For(to.Principal()))
	}
	return writeJSON(w, http.StatusOK, answer)
}

// giveTo returns why the thing stays with its owner, or "".
func (item handedOver) giveTo(heir *access.Rights) string {
	showsRows := item.Kind == string(access.Dashboard) || item.Kind == "chart"
	if showsRows && heir.CanAny(access.Select) != nil {
		return "the new owner may read no table, and could not open it"
	}
	err := item.give()
	if err == nil {
		return ""
	}
	e := cmp.Or(errs.As(err), &errs.Error{Detail: "it failed; try again"})
	if item.RunsAsOwner && e.Code == "unknown-table" { // to the new owner, a table without a grant does not exist
		return "the new owner may not read all of its tables"
	}
	return e.Detail
}

// listThings begins with tables and views, since the new owner may need them to run the rest.
func (h handoverHandlers) listThings(r *http.Request, from, to *access.User, answer *handoverResponse) error {
	ctx := r.Context()
	for _, o := range saved.Objects(h.owners.catalog.Snapshot(), callerOf(r).Rights.Policy()) {
		if o.Owner.UserID != from.ID {
			continue
		}
		answer.Items = append(answer.Items, handedOver{
			Kind: o.Kind, Name: o.Name, RunsAsOwner: o.RunsAsOwner,
			give: func() error {
				warnings, err := h.owners.alterOwner(r, o, to.Name, "")
				answer.Warnings = append(answer.Warnings, warnings...)
				return err
			},
		})
	}

	studies := h.studies.studies(r)
	for _, v := range studies.List(ctx) {
		if strings.EqualFold(v.Applicant, from.Name) {
			give := func() error { return studies.HandOver(ctx, v.Name, to.Name) }
			answer.Items = append(answer.Items, handedOver{Kind: "study", Name: cmp.Or(v.Title, v.Name), give: give})
		}
	}

	store := saved.Store{Access: h.studies.access, Snapshot: h.owners.catalog.Snapshot}
	charts, err := store.ChartsOf(ctx, from)
	for _, chart := range charts {
		give := func() error { return store.HandOver(ctx, chart.ID, to) }
		answer.Items = append(answer.Items, handedOver{Kind: "chart", Name: chart.Title, give: give})
	}
	return err
}
