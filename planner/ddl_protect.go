package planner

import (
	"cmp"
	"fmt"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/store"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// alterProtection follows a change of the subject, and applies SET PROTECTED or UNSET PROTECTED.
func (d *ddlHandler) alterProtection(old, t *schema.Table, n *sqlparse.AlterTable) error {
	s, rights := d.exec, d.exec.guard.Rights()
	if n.Protected != nil {
		if err := tables.SetProtected(t, *n.Protected, rights.Can(access.Administer) == nil); err != nil {
			return s.withPosition(err, n.Pos, 0)
		}
	}
	if err := protection.FollowSubject(rights.Policy(), old, t); err != nil {
		return s.withPosition(err, n.Pos, 0)
	}
	if err := d.prepareProtection(t); err != nil || !t.Protected || s.req.DryRun || s.accounts == nil {
		return err
	}

	reached, err := protection.ReachCopies(s.ctx, s.accounts, t)
	if reached > 0 {
		code, message := protection.CopiesWarning(t, reached)
		s.addWarning(Warning{Code: code, Message: message})
	}
	return err
}

func (d *ddlHandler) prepareProtection(t *schema.Table) error {
	switch s := d.exec; {
	case !t.Protected:
		return nil
	case s.req.DryRun || s.accounts == nil:
		return protection.CheckListName(s.snap)
	default:
		return protection.Prepare(s.ctx, s.accounts)
	}
}

// protectNew gives a new table the protection that its statement asks for, and that of its model and of its name.
func (d *ddlHandler) protectNew(n *sqlparse.CreateTable, t *schema.Table) error {
	if err := d.protectLike(n.Like, t); err != nil {
		return err
	}
	err := d.inheritName(t, t.Name) // first, since the subject that PROTECTED needs may come with the name
	if errs.Is(err, errs.Corrupt) && n.Protected {
		t.SetProtected(true) // a table with its own subject and protection may take a name whose record is damaged
		err = d.inheritName(t, t.Name)
	}
	if err != nil {
		return err
	}
	if n.Protected {
		if err := tables.SetProtected(t, true, false); err != nil {
			return d.exec.withPosition(err, n.Pos, 0)
		}
	}

	rights := d.exec.guard.Rights()
	err = protection.FollowSubject(rights.Policy(), nil, t)
	if err == nil && n.NoSubject {
		err = tables.SetNoSubject(t)
	}
	if err != nil {
		return d.exec.withPosition(err, n.Pos, 0)
	}
	rights.Adopt(t)
	return d.prepareProtection(t)
}

// protectLike keeps the files that go into a copy of a definition from being more open than in the original.
func (d *ddlHandler) protectLike(like *sqlparse.TableName, t *schema.Table) error {
	if like == nil {
		return nil
	}
	s := d.exec
	model, ok := s.snap.Table(catalog.TableName(cmp.Or(like.Database, s.req.CurrentDatabase()), like.Name))
	if !ok || !s.guard.Access(model).Visible || !s.guard.Rights().Policy().Protects(model) {
		return nil
	}

	// Rules fit only a table with the same columns, lists and readers.
	whole := s.guard.Access(model).Whole() || model.OnlyCarries() && s.guard.Rights().ForUpkeep().Table(model).Whole()
	t.SetProtected(model.Protected && whole)
	if !whole || model.Private || model.OptOutList || model.Database != t.Database {
		t.Private, t.Owner = true, s.principal.UserID
		s.storing().WarnOfPrivateCopy(model.Name, t)
		return nil
	}
	return d.copyRules(model, t)
}

func (d *ddlHandler) copyRules(from, to *schema.Table) error {
	s := d.exec
	if s.guard.Rights().Policy().HasRulesOn(from) {
		s.warnOnce(Warning{Code: protection.InheritedCode, Message: fmt.Sprintf("table %s gets the masks and row "+
			"policies of %s, but none of its grants", to.Name, cmp.Or(from.Name, "an earlier table"))})
	}
	if s.req.DryRun || s.accounts == nil {
		return nil
	}
	return protection.CopyRules(s.ctx, s.accounts, from, to)
}

// inheritName completes a table that is about to take a name.
func (d *ddlHandler) inheritName(t *schema.Table, name string) error {
	in, err := protection.Inherit(d.exec.snap, d.exec.guard.Rights().Policy(), t, name)
	if err != nil {
		return err
	}
	if in.Warning != "" {
		d.exec.warnOnce(Warning{Code: protection.InheritedCode, Message: in.Warning})
	}
	if in.RulesOf == nil {
		return nil
	}
	return d.copyRules(in.RulesOf, t)
}

func (d *ddlHandler) vacate(t *schema.Table, renamed bool) error {
	if d.exec.req.DryRun || d.exec.accounts == nil {
		return nil
	}
	return protection.Vacate(d.exec.ctx, d.exec.accounts, t, renamed)
}

// protectRenamed gives tables what comes with their new names while they still have the old ones. That only restricts,
// so it need not be atomic with the rename.
func (d *ddlHandler) protectRenamed(list []access.Renaming) error {
	for _, r := range list {
		next := *r.Table
		if err := cmp.Or(d.inheritName(&next, r.Name), d.vacate(r.Table, true)); err != nil {
			return err
		}
		if next.Traits == r.Table.Traits {
			continue
		}
		if err := d.prepareProtection(&next); err != nil {
			return err
		}
		if _, err := d.alter(d.catalog, r.Table, &next); err != nil {
			return err
		}
	}
	return nil
}

// rebuildsProtected reports whether a replacement has only the rows of the protected table that it replaces, with no
// identifier outside its subject. It then stays open to that table's hospitals and stewards.
func rebuildsProtected(p *store.Path, old, next *schema.Table, rows logical.Node) bool {
	if old == nil || !old.Protected || old.Private {
		return false
	}
	asOld, trial := *next, *next
	asOld.ID = old.ID
	_, gaps := p.InheritSubject(&trial, rows)
	return p.ProtectedSource(&asOld) == "" && gaps.Untraced == ""
}

// checkNoOptOuts refuses to empty a list whose entries hide people.
func (d *ddlHandler) checkNoOptOuts(t *schema.Table) error {
	snap := d.exec.snap
	use, _ := protection.UseOf(snap, d.exec.guard.Rights().Policy(), sqlparse.ListEffect, t)
	if !use.Hides || snap.Totals(t.ID).Rows == 0 {
		return nil
	}
	return errs.New(errs.Conflict, "list-emptied", "table %q is an opt-out list, and emptying it would show everybody "+
		"on it", t.Name).WithHint("load its new version with mode=replace; to lift opt-outs, use DELETE")
}
