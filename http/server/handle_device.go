package server

import (
	"net/http"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/storage/errs"
)

func (h accountHandlers) deviceRoutes() []route {
	return []route{
		{
			method: "POST", path: "/v1/auth/device", handle: h.startDevice,
			id: "startDeviceLogin", tag: "access",
			summary: "Start a sign-in that is approved in a browser",
			rule:    gate.Anybody, audit: trail.SignIn,
			anonymous: true, secret: true,
			request:   noBody(),
			responses: []response{{201, jsonBody[api.DeviceAuthorization](), "the codes"}},
		},
		{
			method: "POST", path: "/v1/auth/device/token", handle: h.pollDevice,
			id: "pollDeviceLogin", tag: "access",
			summary: "Collect the session of an approved sign-in",
			rule:    gate.Anybody, audit: trail.SignInPoll,
			anonymous: true, secret: true,
			request:   jsonBody[api.DevicePoll](),
			responses: []response{{201, jsonBody[api.Credential](), "the session"}},
		},
		{
			method: "GET", path: "/v1/auth/devices/{code}", handle: h.getDevice,
			id: "getDeviceLogin", tag: "access",
			summary: "Show where a waiting sign-in comes from",
			rule:    gate.Anybody, audit: trail.Refusals,
			request:   noBody(),
			responses: okJSON[api.Device]("the sign-in"),
		},
		{
			method: "PUT", path: "/v1/auth/devices/{code}", handle: h.decideDevice,
			id: "approveDeviceLogin", tag: "access",
			summary: "Let a waiting sign-in act as the caller",
			rule:    gate.Anybody, audit: trail.Urgent,
			request:   noBody(),
			responses: []response{{204, noBody(), "done"}},
		},
		{
			method: "DELETE", path: "/v1/auth/devices/{code}", handle: h.decideDevice,
			id: "denyDeviceLogin", tag: "access",
			summary: "Deny a waiting sign-in",
			rule:    gate.Anybody, audit: trail.Urgent,
			request:   noBody(),
			responses: []response{{204, noBody(), "done"}},
		},
	}
}

func (h accountHandlers) startDevice(w http.ResponseWriter, r *http.Request) error {
	device, secret, err := h.auth.StartDevice(r.Context(), h.auth.Origin(r))
	if err != nil {
		return err
	}

	page := h.baseURL(r) + signInPath + "#device"
	return writeJSON(w, http.StatusCreated, api.DeviceAuthorization{
		DeviceCode:              secret,
		UserCode:                device.ID,
		VerificationURI:         page,
		VerificationURIComplete: page + "=" + device.ID,
		ExpiresIn:               int(device.Expires.Sub(device.Created).Seconds()),
		Interval:                1,
	})
}

func (h accountHandlers) pollDevice(w http.ResponseWriter, r *http.Request) error {
	var req api.DevicePoll
	if err := readAccountJSON(r, &req); err != nil {
		return err
	}

	session, secret, err := h.auth.RedeemDevice(r.Context(), req.DeviceCode, h.auth.Origin(r))
	if err != nil {
		return err
	}
	if session == nil {
		return errs.New(errs.Invalid, api.CodeAuthorizationPending, "the sign-in has not been approved")
	}
	stateOf(r).identity = session.Identity
	return writeJSON(w, http.StatusCreated, showCredential(session, secret))
}

func (h accountHandlers) getDevice(w http.ResponseWriter, r *http.Request) error {
	device, err := h.auth.PendingDevice(r.Context(), r.PathValue("code"))
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK,
		api.Device{Address: device.Identity.Origin.Address.String(), CreatedAt: device.Created})
}

func (h accountHandlers) decideDevice(w http.ResponseWriter, r *http.Request) error {
	return writeDone(w, h.auth.DecideDevice(r.Context(), r.PathValue("code"), r.Method == http.MethodPut))
}
