package server

import (
	"context"
	"net/http"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/planner/accounts"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/storage/errs"
)

// Between two sets of rights there may be no safe order: a role can restrict as well as allow, and the last row policy
// of a table opens it as it goes. So assay apply makes all such changes in one edit.

func (h accountHandlers) accessChangesRoute() route {
	return route{
		method: "POST", path: "/v1/access/changes", handle: h.changeAccess,
		id: "changeAccess", tag: "access",
		summary: "Change grants, users, masks and row policies in one step",
		rule:    gate.Needs(access.Administer), audit: trail.Urgent,
		request:   jsonBody[api.AccessChanges](),
		responses: []response{{204, noBody(), "done"}},
	}
}

func (h accountHandlers) changeAccess(w http.ResponseWriter, r *http.Request) error {
	var req api.AccessChanges
	if err := readAccountJSON(r, &req); err != nil {
		return err
	}

	var batch accessBatch
	err := h.edit(r, func(e *access.Edit) error {
		batch = accessBatch{accountHandlers: h, edit: e, snap: h.catalog.Snapshot()}
		for _, change := range req.Changes {
			if err := batch.add(r.Context(), change); err != nil {
				return err
			}
		}
		return nil
	})
	if err == nil {
		setAccessWarnings(w, batch.warnings)
	}
	return writeDone(w, err)
}

// accessBatch is one attempt at the edit.
type accessBatch struct {
	accountHandlers
	edit     *access.Edit
	snap     *catalog.Snapshot
	warnings []sqlparse.Warning
}

func errBadChange(why string) error { return errs.New(errs.Meaning, "bad-access-change", "%s", why) }

func (b *accessBatch) add(ctx context.Context, c api.AccessChange) error {
	switch c {
	case api.AccessChange{}:
	case api.AccessChange{Grant: c.Grant}:
		return b.changeGrant(ctx, *c.Grant, &sqlparse.Grant{})
	case api.AccessChange{Revoke: c.Revoke}:
		return b.changeGrant(ctx, *c.Revoke, &sqlparse.Grant{Revoke: true})
	case api.AccessChange{RemoveGrant: c.RemoveGrant}:
		return b.removeGrant(ctx, *c.RemoveGrant)
	case api.AccessChange{RemoveRevocation: c.RemoveRevocation}:
		p, err := privilegeOf(*c.RemoveRevocation)
		if err != nil {
			return err
		}
		return b.edit.RemoveRevocation(p, c.RemoveRevocation.Grantee)
	case api.AccessChange{User: c.User}:
		return b.changeUser(ctx, c.User)
	case api.AccessChange{Rule: c.Rule}:
		return b.changeRule(ctx, c.Rule)
	}
	return errBadChange("each change needs exactly one member")
}

func (b *accessBatch) run(ctx context.Context, stmt sqlparse.AccessChange) error {
	change := &accounts.Change{Rights: b.edit.Actor(), Snapshot: b.snap, Lists: b.lists}
	edit, err := change.Plan(ctx, stmt)
	if err != nil {
		return err
	}
	err = edit(b.edit)
	b.warnings = append(b.warnings, change.Warnings...)
	return err
}

func (b *accessBatch) changeGrant(ctx context.Context, g api.Grant, stmt *sqlparse.Grant) error {
	if err := fillGrant(stmt, g); err != nil {
		return err
	}
	return b.run(ctx, stmt)
}

func (b *accessBatch) removeGrant(ctx context.Context, g api.Grant) (err error) {
	stmt := &sqlparse.Grant{Revoke: true}
	if err := fillGrant(stmt, g); err != nil {
		return err
	}
	if len(stmt.Privileges) > 0 {
		err = b.edit.RemoveGrant(stmt.Privileges[0], g.Grantee)
	} else {
		err = b.run(ctx, stmt)
	}
	if errs.Is(err, errs.NotFound) {
		return nil
	}
	return err
}

func (b *accessBatch) changeUser(ctx context.Context, u *api.NewUser) error {
	if u.Password != nil || u.Roles != nil || u.RevokeTokens {
		return errBadChange("a user's password, roles and tokens cannot be changed here")
	}
	apply, err := b.prepareChange(ctx, u.Name, u.UserChange)
	if err != nil {
		return err
	}
	for _, text := range sources.Question(b.snap, u.Attributes[access.SourceAttribute]...) {
		b.warnings = append(b.warnings, sqlparse.Warning{Code: sources.QuestionCode, Message: text})
	}
	return b.edit.AlterUser(u.Name, apply)
}

func (b *accessBatch) changeRule(ctx context.Context, text string) error {
	stmt, err := sqlparse.Parse(text)
	if err != nil {
		return sqlparse.RedactError(err, text)
	}
	rule, ok := stmt.(*sqlparse.PutRule)
	if !ok {
		return errBadChange("rule must create or drop a mask or row policy")
	}

	err = sqlparse.ResolveTargets(rule, func(_ sqlparse.Pos, database, name *string) error {
		*name = catalog.TableName(*database, *name)
		return nil
	})
	if err != nil {
		return err
	}
	if err = b.run(ctx, rule); !rule.Create && errs.Is(err, errs.NotFound) {
		return nil
	}
	return err
}
