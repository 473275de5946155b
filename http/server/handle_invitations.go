package server

import (
	"bytes"
	"cmp"
	"net/http"
	"strings"
	"time"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/auth"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
)

func (h accountHandlers) invitationRoutes() []route {
	return []route{
		{
			method: "POST", path: "/v1/users/{name}/invitation", handle: h.invite,
			id: "inviteUser", tag: "access",
			summary: "Create a link with which a user sets a password once, and mail it to the user",
			rule:    gate.Needs(access.Administer), audit: trail.Urgent,
			secret:    true,
			request:   jsonBody[api.InvitationRequest](),
			responses: []response{{201, jsonBody[api.Link](), "the link"}},
		},
		{
			method: "POST", path: "/v1/auth/invitation", handle: h.acceptInvitation,
			id: "acceptInvitation", tag: "access",
			summary: "Set a password with the code of an invitation",
			rule:    gate.Anybody, audit: trail.SignIn,
			anonymous: true, secret: true,
			request:   jsonBody[api.InvitationAnswer](),
			responses: okJSON[api.Invitee]("the user, who can now sign in"),
		},
		{
			method: "POST", path: "/v1/auth/reset", handle: h.requestReset,
			id: "requestPasswordReset", tag: "access",
			summary: "Mail a link for a forgotten password",
			rule:    gate.Anybody, audit: trail.SignIn,
			anonymous: true, secret: true,
			request:   jsonBody[api.ResetRequest](),
			responses: []response{{204, noBody(), "the same answer whether or not a mail goes out"}},
		},
	}
}

func (h accountHandlers) invite(w http.ResponseWriter, r *http.Request) error {
	var req api.InvitationRequest
	body, err := readBody(r, maxJSONBytes)
	if err == nil && len(bytes.TrimSpace(body)) > 0 {
		err = decodeJSON(body, &req)
	}
	if err != nil {
		return err
	}

	var lifetime time.Duration
	if req.ValidFor != "" {
		if lifetime, err = time.ParseDuration(req.ValidFor); err != nil || lifetime <= 0 {
			return errs.New(errs.Invalid, "bad-parameter", "valid_for=%.40q is not a duration such as 48h",
				req.ValidFor)
		}
	}
	link, err := h.auth.Invite(r.Context(), r.PathValue("name"), lifetime)
	if err != nil {
		return err
	}

	answer := api.Link{URL: invitationURL(h.baseURL(r), link), ExpiresAt: link.Expires}
	if link.User.Email != "" {
		if err := h.links.sendInvitation(r.Context(), link); err != nil {
			answer.MailError = err.Error()
		} else {
			answer.MailedTo = link.User.Email
		}
	}
	return writeJSON(w, http.StatusCreated, answer)
}

func (h accountHandlers) requestReset(w http.ResponseWriter, r *http.Request) error {
	var req api.ResetRequest
	if err := cmp.Or(readAccountJSON(r, &req), h.links.check()); err != nil {
		return err
	}
	h.links.queueReset(strings.TrimSpace(req.User), h.auth.Origin(r))
	return writeDone(w, nil)
}

func (h accountHandlers) acceptInvitation(w http.ResponseWriter, r *http.Request) error {
	var req api.InvitationAnswer
	if err := readAccountJSON(r, &req); err != nil {
		return err
	}

	browser := h.browserCookie(r)
	id, err := h.auth.AcceptInvitation(r.Context(), req.Code, req.Password, h.auth.Origin(r).WithBrowser(browser))
	if err != nil {
		return err
	}
	if req.Password != "" {
		stateOf(r).identity = id
		h.setCookie(w, r, auth.BrowserCookie, browser, browserSeconds)
	}
	return writeJSON(w, http.StatusOK, api.Invitee{User: id.Name})
}
