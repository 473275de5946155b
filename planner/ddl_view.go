package planner

import (
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// createView creates or replaces a view.
func (d *ddlHandler) createView(n *sqlparse.CreateView) (*Result, error) {
	d.exec.footprint.addName(n.Name)
	if t, ok := d.exec.snap.Table(n.Name); ok {
		return nil, d.exec.errorf(n.Pos, errs.Conflict, "table-exists", 1050, "%q already exists as a table", t.Name)
	}
	if err := schema.CheckReserved(n.Name); err != nil {
		return nil, d.exec.withPosition(err, n.Pos, 1050)
	}

	expect := uint32(0)
	old, exists := d.exec.snap.View(n.Name)
	switch {
	case exists && !n.Replace && !n.Alter:
		return nil, d.exec.errorf(n.Pos, errs.Conflict, "table-exists", 1050, "view %q already exists", old.Name).
			WithHint("use CREATE OR REPLACE VIEW")
	case !exists && n.Alter:
		return nil, d.exec.errorf(n.Pos, errs.NotFound, "unknown-table", 1146, "there is no view %q", n.Name)
	case exists:
		if _, visible := d.exec.newBinder().FindView(n.Name); !visible {
			return nil, d.exec.errorf(n.Pos, errs.Denied, "view-denied", 1142,
				"view %q reads tables that you may not see", old.Name)
		}
		if err := d.exec.guard.Rights().CanOn(access.Manage, old); err != nil {
			return nil, d.exec.withPosition(err, n.Pos, 0)
		}
		expect = old.Version
	}

	b := d.exec.newBinder()
	b.Params = nil // a view outlives the request and its parameters
	v, err := b.DefineView(n)
	d.exec.warn(b.Warnings)
	if err != nil {
		return nil, err
	}

	if err := d.setOwner(v, n.Definer); err != nil {
		return nil, d.exec.withPosition(err, n.Pos, 1142)
	}

	d.warnIgnored(n.Ignored)
	res, err := d.propose(&catalog.PutTable{Table: *v, Expect: expect, At: d.exec.now().UnixMicro()})
	return res, d.exec.withPosition(err, n.Pos, 1050)
}

// setOwner records who defines a view. An ordinary view does without, rather than raise the format level.
func (d *ddlHandler) setOwner(v *schema.Table, definer bool) error {
	author := d.exec.principal
	if definer || d.exec.snap.Level() >= catalog.LevelFailClosed {
		v.Owner = author.UserID
	}
	if !definer {
		return nil
	}
	if !author.Scope.IsZero() || author.ActiveRoles != nil {
		return errs.New(errs.Denied, "access-denied", "the view would have all your rights, which this session lacks").
			WithHint("use a token without a scope, and SET ROLE ALL")
	}

	// Only administrators grant, so only their views reach others by being put into a study's database.
	shares := d.exec.snap.DatabaseOf(v.Name) != "" && d.exec.guard.Rights().Can(access.Administer) == nil
	v.Definer, v.Private = true, !shares
	return nil
}
