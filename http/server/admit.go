package server

import (
	"cmp"
	"net/http"

	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/problem"
	"github.com/assaydb/assay/planner/quota"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/access/permit"
)

// Meter returns the node's meter, which other protocols must share.
func (s *Server) Meter() *quota.Meter { return s.meter }

// admit authenticates a request, counts it and applies its route's rule. Failed sign-ins count against their address.
// A forwarded request was counted by the first node.
func (s *Server) admit(rt route, state *requestState, r *http.Request) error {
	err := s.authenticate(rt, state, r)
	if rt.public {
		return err
	}

	var principal access.Principal
	if err == nil {
		principal = state.identity.Principal()
	}
	state.caller = permit.New(s.deps.Auth.Store().Policy().For(principal), s.deps.Catalog.Snapshot())

	state.account = &quota.Account{}
	if !state.relayed {
		state.account = s.meter.Account(state.caller.Rights, s.deps.Auth.Origin(r).Address)
		err = cmp.Or(state.account.Request(), err)
	}
	if err != nil {
		return err
	}

	if principal.UserID != "" {
		state.Header().Set("Cache-Control", "no-store") // a proxy could pass the response to another user
	}
	return rt.rule(state.caller, r.PathValue("t"))
}

// respondMetered is respond within the caller's hourly limits.
func (s *Server) respondMetered(rt route, state *requestState, r *http.Request) error {
	if !rt.audit.CarriesData() || !state.account.LimitsOutput() || r.Method == http.MethodHead {
		return s.respond(rt, state, r)
	}
	w := gate.NewWriter(state, state.account, &state.changed)
	return w.Finish(s.respond(rt, w, r))
}

// guardAdmin protects the admin address once there are users: other people may have an account on the machine.
func (s *Server) guardAdmin(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		rt := route{rule: gate.Needs(access.Operate), public: !s.deps.Auth.HasUsers(r.Context())}
		if r.URL.Path == "/metrics" {
			rt.rule = gate.Needs(access.Metrics)
		}

		if err := s.admit(rt, &requestState{ResponseWriter: w}, r); err != nil {
			problem.Write(w, err)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// callerOf returns the caller, with its rights at the start of the request.
func callerOf(r *http.Request) permit.Caller { return stateOf(r).caller }
