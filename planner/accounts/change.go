package accounts

import (
	"context"
	"slices"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/storage/errs"
)

// Change is the context of one statement that changes the policy.
type Change struct {
	Rights   *access.Rights
	Snapshot *catalog.Snapshot
	Params   map[string]any

	Store *access.Store // for statements with a password
	Lists ListReviewer  // optional

	Warnings []sqlparse.Warning // of the last run of the edit
}

// step is a part of an edit. It may run more than once.
type step = func(*access.Edit) error

// Plan returns the edit that a statement asks for. Passwords are hashed here, so that a retry is cheap.
func (c *Change) Plan(ctx context.Context, stmt sqlparse.AccessChange) (func(*access.Edit) error, error) {
	steps, err := c.steps(ctx, stmt)
	return func(e *access.Edit) error {
		c.Warnings = nil
		return sequence(steps...)(e)
	}, err
}

func (c *Change) steps(ctx context.Context, stmt sqlparse.AccessChange) ([]step, error) {
	switch n := stmt.(type) {
	case *sqlparse.PutUser:
		return c.putUsers(ctx, n)
	case *sqlparse.SetPassword:
		return c.setPassword(ctx, n)
	case *sqlparse.PutRole:
		return c.putRoles(n), nil
	case *sqlparse.DropAccount:
		return c.dropAccounts(n), nil
	case *sqlparse.AlterNetwork:
		return []step{func(e *access.Edit) error { return e.AlterNetworkLimits(n.Network, n.Limits.Apply) }}, nil
	case *sqlparse.PutDatabase:
		return []step{c.putDatabase(n)}, nil
	case *sqlparse.DropDatabase:
		return []step{c.dropDatabase(n)}, nil
	case *sqlparse.AlterSource:
		return []step{func(e *access.Edit) error { return e.SetSourceQuota(n.Name, n.MaxBytes) }}, nil
	case *sqlparse.Grant:
		return c.grant(n), nil
	case *sqlparse.PutRule:
		if err := preparePolicy(c.Snapshot, n.RowPolicy); err != nil {
			return nil, err
		}
		return c.putRule(ctx, n), nil
	case *sqlparse.RefreshAccess:
		return nil, nil
	}
	return nil, errs.New(errs.Internal, "bug", "BUG: no way to run %T", stmt)
}

func sequence(steps ...step) step {
	return func(e *access.Edit) error {
		for _, s := range steps {
			if err := s(e); err != nil {
				return err
			}
		}
		return nil
	}
}

func (c *Change) warn(code, message string) {
	c.Warnings = append(c.Warnings, sqlparse.Warning{Code: code, Message: message})
}

// tolerate implements IF [NOT] EXISTS: if lenient, errors with the given codes become warnings.
func (c *Change) tolerate(lenient bool, s step, codes ...string) step {
	return func(e *access.Edit) error {
		err := s(e)
		if refusal := errs.As(err); lenient && refusal != nil && slices.Contains(codes, refusal.Code) {
			c.warn(refusal.Code, refusal.Detail)
			return nil
		}
		return err
	}
}

// ignore drops errors with the given codes.
func ignore(s step, codes ...string) step { return new(Change).tolerate(true, s, codes...) }

func (c *Change) putRoles(n *sqlparse.PutRole) (steps []step) {
	for _, name := range n.Names {
		put := func(e *access.Edit) error { return e.AlterLimits(name, n.Limits.Apply) }
		if n.RequireSSO != nil {
			put = sequence(put, c.requireSSO(name, *n.RequireSSO))
		}
		if n.Create {
			put = sequence(func(e *access.Edit) error { return e.CreateRole(name) }, put)
		}
		steps = append(steps, c.tolerate(n.Lenient, put, "role-exists", "unknown-grantee"))
	}
	return steps
}

func (c *Change) dropAccounts(n *sqlparse.DropAccount) (steps []step) {
	drop := c.dropUser
	if n.Role {
		drop = (*access.Edit).DropRole
	}
	for _, name := range n.Names {
		s := func(e *access.Edit) error { return drop(e, name) }
		steps = append(steps, c.tolerate(n.Lenient, s, "unknown-user", "unknown-role"))
	}
	return steps
}

func (c *Change) grant(n *sqlparse.Grant) (steps []step) {
	changeRole := func(e *access.Edit, role, to string) error { return e.GrantRoleUntil(role, to, n.ValidUntil) }
	changePrivilege, changeDefinition := (*access.Edit).Grant, (*access.Edit).GrantDefinition
	if n.Revoke {
		changeRole, changePrivilege = (*access.Edit).RevokeRole, (*access.Edit).Revoke
		changeDefinition = (*access.Edit).RevokeDefinition
	}
	add := func(s step) {
		if n.All {
			s = ignore(s, "unknown-grant")
		}
		steps = append(steps, c.tolerate(n.Lenient, s, "unknown-grant"))
	}

	privileges := n.Privileges
	if n.Revoke && n.All && len(privileges) > 0 && privileges[0].Table == "" {
		privileges = append(slices.Clip(privileges), access.Privilege{Right: access.Operate},
			access.Privilege{Right: access.Metrics}, access.Privilege{Right: access.Audit},
			access.Privilege{Right: access.Erase})
	}
	for _, name := range n.Grantees {
		if n.All && len(privileges) == 0 {
			add(func(e *access.Edit) error { return e.RevokeAll(name) })
		}
		if n.Endpoint != "" {
			add(func(e *access.Edit) error { return changeDefinition(e, access.Endpoint, n.Endpoint, name) })
		}
		if n.Function != "" {
			add(func(e *access.Edit) error { return changeDefinition(e, access.Function, n.Function, name) })
		}
		for _, role := range n.Roles {
			add(func(e *access.Edit) error { return changeRole(e, role, name) })
		}
		for _, p := range privileges {
			add(func(e *access.Edit) error { return changePrivilege(e, p, name) })
			if !n.Revoke && p.Right == access.Select && !access.OpensToKeeper(name, p.OwnSources) {
				add(checkShareable(p))
			}
			if n.Revoke || len(p.Columns)+len(p.Sources) > 0 {
				add(c.warnOfWiderGrant(p, name))
			}
		}
		for _, p := range privileges { // these depend on the statement's other rights
			if !n.Revoke && p.Right == access.Select {
				add(c.warnOfSharedLoads(p, name))
			}
			if !n.Revoke && p.Right == access.Select && len(p.Columns) == 0 {
				add(c.nameClosedColumns(p, name))
			}
		}
	}
	return steps
}

// checkShareable follows the grant, so that only somebody who may make that learns about a view's tables.
func checkShareable(p access.Privilege) step {
	return func(e *access.Edit) error {
		if t, ok := e.Snapshot().Table(p.Table); ok {
			return summary.CheckShareable(e.Snapshot(), t)
		}
		return nil
	}
}

func (c *Change) putRule(ctx context.Context, n *sqlparse.PutRule) []step {
	if m := n.Mask; m != nil {
		create := func(e *access.Edit) error { return e.CreateMask(*m) }
		drop := func(e *access.Edit) error { return e.DropMask(m.Name, m.Table.Name, m.Column.Name) }
		create = sequence(create, c.warnOfRule(m.Table.Name, m.Except), c.warnOfMergedPeople(m))
		return []step{c.createOrDrop(n, create, drop)}
	}

	p := n.RowPolicy
	allowed := p.To
	if p.Restrictive {
		allowed = p.Except
	}
	create := sequence(func(e *access.Edit) error { return e.CreateRowPolicy(*p) },
		c.warnOfRule(p.Table.Name, allowed), c.warnOfPolicy(p), c.reviewLists(ctx, p))
	drop := func(e *access.Edit) error { return e.DropRowPolicy(p.Name, p.Table.Name) }
	return []step{c.warnOfOpenRows(p.Table.Name, c.createOrDrop(n, create, drop))}
}

func (c *Change) createOrDrop(n *sqlparse.PutRule, create, drop step) step {
	switch {
	case n.Create && n.Drop:
		return sequence(ignore(drop, "unknown-policy", "unknown-mask"), create)
	case n.Create:
		return c.tolerate(n.Lenient, create, "policy-exists", "mask-exists")
	}
	return c.tolerate(n.Lenient, drop, "unknown-policy", "unknown-mask")
}
