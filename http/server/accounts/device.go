package accounts

import (
	"net/http"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/storage/errs"
)

func (h Handlers) deviceRoutes() []Route {
	return []Route{
		{
			Method: "POST", Path: "/v1/auth/device", Call: h.startDevice,
			ID: "startDeviceLogin", Summary: "Start a sign-in that is approved in a browser",
			Callers: Anybody, Secret: true, Status: http.StatusCreated,
		},
		{
			Method: "POST", Path: "/v1/auth/device/token", Call: h.pollDevice,
			ID: "pollDeviceLogin", Summary: "Collect the session of an approved sign-in",
			Callers: Anybody, Body: true, Secret: true, Status: http.StatusCreated,
		},
		{
			Method: "GET", Path: "/v1/auth/devices/{code}", Call: h.getDevice,
			ID: "getDeviceLogin", Summary: "Show where a waiting sign-in comes from",
			Callers: SignedIn, Status: http.StatusOK,
		},
		{
			Method: "PUT", Path: "/v1/auth/devices/{code}", Call: h.decideDevice,
			ID: "approveDeviceLogin", Summary: "Let a waiting sign-in act as the caller",
			Callers: SignedIn, Status: http.StatusNoContent,
		},
		{
			Method: "DELETE", Path: "/v1/auth/devices/{code}", Call: h.decideDevice,
			ID: "denyDeviceLogin", Summary: "Deny a waiting sign-in",
			Callers: SignedIn, Status: http.StatusNoContent,
		},
	}
}

func (h Handlers) startDevice(_ http.ResponseWriter, r *http.Request) (any, error) {
	device, secret, err := h.Auth.StartDevice(r.Context(), h.Auth.Origin(r))
	if err != nil {
		return nil, err
	}

	page := h.baseURL(r) + signInPath + "#device"
	return api.DeviceAuthorization{
		DeviceCode:              secret,
		UserCode:                device.ID,
		VerificationURI:         page,
		VerificationURIComplete: page + "=" + device.ID,
		ExpiresIn:               int(device.Expires.Sub(device.Created).Seconds()),
		Interval:                1,
	}, nil
}

func (h Handlers) pollDevice(_ http.ResponseWriter, r *http.Request) (any, error) {
	var req api.DevicePoll
	if err := h.Host.ReadJSON(r, &req); err != nil {
		return nil, err
	}

	session, secret, err := h.Auth.RedeemDevice(r.Context(), req.DeviceCode, h.Auth.Origin(r))
	if err != nil {
		return nil, err
	}
	if session == nil {
		return nil, errs.New(errs.Invalid, api.CodeAuthorizationPending, "the sign-in has not been approved")
	}
	h.Host.SignedIn(r, session.Identity)
	return showCredential(session, secret), nil
}

func (h Handlers) getDevice(_ http.ResponseWriter, r *http.Request) (any, error) {
	device, err := h.Auth.PendingDevice(r.Context(), r.PathValue("code"))
	if err != nil {
		return nil, err
	}
	return api.Device{Address: device.Identity.Origin.Address.String(), CreatedAt: device.Created}, nil
}

func (h Handlers) decideDevice(_ http.ResponseWriter, r *http.Request) (any, error) {
	return nil, h.Auth.DecideDevice(r.Context(), r.PathValue("code"), r.Method == http.MethodPut)
}
