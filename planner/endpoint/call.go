package endpoint

import (
	"cmp"
	"context"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/access"
	savedjson "github.com/assaydb/assay/raft/jsontypes/saved"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/storage/errs"
)

// Definition is a stored endpoint.
type Definition = saved.Definition[savedjson.Endpoint]

func runsAsOwner(d Definition) bool { return d.Body.RunAs == savedjson.RunAsOwner }

// CanRun checks that a caller may run an endpoint. The planner decides about its tables.
func CanRun(caller *access.Rights, d Definition) error {
	if !d.UsableBy(caller) {
		return access.Endpoint.ErrUnknown(d.Name)
	}
	if s := caller.Principal().Scope; runsAsOwner(d) && len(s.Endpoints) == 0 && len(s.Tables)+len(s.Sources) > 0 {
		return errs.New(errs.Denied, "access-denied",
			"endpoint %q has its owner's rights, which the token's tables and sources cannot narrow", d.Name).
			WithHint("use a token for this endpoint")
	}
	return nil
}

// Conceals reports whether a caller gets only the result, because it could not run the query by itself, or because the
// query names a patient.
func Conceals(caller Caller, d Definition) bool {
	return runsAsOwner(d) || len(caller.Principal().Scope.Endpoints) > 0 || len(caller.patients(d, nil)) > 0
}

// Call is one caller's use of an endpoint.
type Call struct {
	engine Engine
	caller *access.Rights
	def    Definition

	conceals bool
}

// Open authorizes a call.
func Open(engine Engine, caller Caller, d Definition) (*Call, error) {
	if err := CanRun(caller.Rights, d); err != nil {
		return nil, err
	}
	if err := CheckParameters(caller, d); err != nil {
		return nil, err
	}
	return &Call{engine, caller.Rights, d, Conceals(caller, d)}, nil
}

// Bind completes a request that has the caller's options with the query and the given values.
func (c *Call) Bind(req *planner.Request, given map[string][]string) error {
	if option := c.refusedOption(req); option != "" {
		return errs.New(errs.Invalid, "bad-parameter", "endpoint %q does not take %s from this caller",
			c.def.Name, option)
	}

	body := c.def.Body
	req.SQL, req.Endpoint = body.SQL, c.def.Name
	req.Zone = cmp.Or(req.Zone, body.Zone, "UTC") // one that was saved without a zone does not follow the platform
	req.Database = body.Database
	req.ReadOnly, req.Detached = true, true
	req.Session = nil // it would change what the query means
	if runsAsOwner(c.def) {
		req.Caller = new(c.caller.Principal())
	}

	zone, err := zoneOf(req.Zone)
	if err != nil {
		return err
	}
	req.Params, err = bindAll(body.Parameters, given, zone)
	return err
}

// refusedOption names an option that would show more than was handed out. Another version or zone moves a few rows into
// or out of a total, and the difference reveals them.
func (c *Call) refusedOption(req *planner.Request) string {
	switch {
	case (req.At != 0 || !req.AtTime.IsZero()) && c.conceals:
		return "at="
	case !runsAsOwner(c.def):
		return ""
	case req.Zone != "":
		return "tz="
	case req.DryRun:
		return "dry_run="
	case req.MaxBytes > 0:
		return "max_bytes="
	case req.Session != nil:
		return "a session"
	}
	return ""
}

// principal returns whose rights the query has.
func (c *Call) principal() access.Principal {
	if runsAsOwner(c.def) {
		return c.def.Principal()
	}

	p := c.caller.Principal()
	if len(p.Scope.Endpoints) > 0 { // the token's holder borrows its user's rights, for this query only
		p.Scope.Endpoints, p.Delegate = nil, true
	}
	return p
}

// Query runs a request that Bind has completed. It makes a Call an Engine.
func (c *Call) Query(ctx context.Context, req *planner.Request) (*planner.Result, error) {
	res, err := c.engine.Query(access.WithPrincipal(ctx, c.principal()), req)
	if err != nil {
		return nil, cmp.Or(c.blameValue(err), c.conceal(err))
	}
	if c.conceals {
		res.Conceal(c.conceal)
	}
	return res, nil
}

// Recheck returns why the caller may no longer receive the answer, or nil. A new version does not end it.
func (c *Call) Recheck(store *access.Store) error {
	now, err := saved.Endpoints(store).Lookup(c.def.Name)
	if err != nil || now.ID != c.def.ID || CanRun(store.Policy().For(c.caller.Principal()), now) != nil {
		return errs.New(errs.Denied, "access-denied", "endpoint %q was revoked or deleted meanwhile", c.def.Name)
	}
	return nil
}
