package planner

import (
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

func (d *ddlHandler) dropTable(n *sqlparse.DropTable) (*Result, error) {
	if len(n.Tables) != 1 {
		return nil, d.exec.errorf(n.Tables[1].Pos, errs.Meaning, "unsupported-syntax", 1235,
			"not supported yet: dropping several tables at once").
			WithHint("drop them one by one: each is a separate catalog change")
	}

	name := n.Tables[0]
	if t, ok := d.exec.copyForSteward(n); ok {
		return d.dropFound(t, name.Pos)
	}
	t, _, err := d.exec.newBinder().FindTable(name.Name, name.Pos)
	if v, ok := d.exec.newBinder().FindView(name.Name); ok {
		return nil, d.exec.errorf(name.Pos, errs.Meaning, "view", 1051, "%q is a view, not a table", v.Name).
			WithHint("use DROP VIEW")
	}

	switch {
	case err != nil && n.IfExists && errs.Is(err, errs.NotFound):
		d.exec.addWarning(Warning{Code: "unknown-table", Message: "there is no table " + name.Name})
		return d.exec.constantResult(&logical.Values{}), nil
	case err != nil:
		errs.As(err).MySQL = 1051
		return nil, err
	}
	if err := d.exec.guard.CanManage(t); err != nil {
		return nil, d.exec.withPosition(err, name.Pos, 0)
	}
	return d.dropFound(t, name.Pos)
}

// copyForSteward returns the table of a study that a statement may drop without any right in its database. Stewards
// answer for erasures, whose reports name some copies as beyond reach.
func (s *execution) copyForSteward(stmt sqlparse.Statement) (*schema.Table, bool) {
	n, drops := stmt.(*sqlparse.DropTable)
	if !drops || n.Release || len(n.Tables) != 1 || s.guard.Rights().Can(access.Manage) != nil {
		return nil, false
	}
	t, exists := s.snap.Table(n.Tables[0].Name)
	if !exists || s.guard.Rights().Policy().StudyOf(t.Database) == nil || access.IsKeptByStudy(t) {
		return nil, false
	}
	return t, t.FromProtected
}

func (d *ddlHandler) dropFound(t *schema.Table, at sqlparse.Pos) (*Result, error) {
	d.warnOfDroppedList(t)
	if err := d.vacate(t, false); err != nil {
		return nil, err
	}
	res, err := d.propose(&catalog.DropTable{Name: t.Name, Expect: t.Version, At: d.exec.now().UnixMicro()})
	return res, d.exec.withPosition(err, at, 1051)
}

func (d *ddlHandler) warnOfDroppedList(t *schema.Table) {
	if d.exec.guard.Rights().Policy().IsList(t) {
		d.exec.addWarning(Warning{Code: "list-dropped", Message: "a row policy reads " + t.Name + ", and refuses its " +
			"readers until an administrator replaces it, even if a new table takes that name"})
	}
}

func (d *ddlHandler) dropView(n *sqlparse.DropView) (*Result, error) {
	if len(n.Views) != 1 {
		return nil, d.exec.errorf(n.Views[1].Pos, errs.Meaning, "unsupported-syntax", 1235,
			"not supported yet: dropping several views at once").
			WithHint("drop them one by one: each is a separate catalog change")
	}

	name := n.Views[0]
	d.exec.footprint.addName(name.Name)
	v, ok := d.exec.newBinder().FindView(name.Name)
	if ok {
		if err := d.exec.guard.Rights().CanOn(access.Manage, v.Table); err != nil {
			return nil, d.exec.withPosition(err, name.Pos, 0)
		}
		res, err := d.propose(&catalog.DropTable{Name: v.Name, Expect: v.Version, At: d.exec.now().UnixMicro()})
		return res, d.exec.withPosition(err, name.Pos, 1051)
	}
	if t, _, err := d.exec.newBinder().FindTable(name.Name, name.Pos); err == nil {
		if t.Summary {
			return nil, d.exec.errorf(name.Pos, errs.Meaning, "not-a-view", 1347, "%q is a materialized view", t.Name).
				WithHint("use DROP MATERIALIZED VIEW")
		}
		return nil, d.exec.errorf(name.Pos, errs.Meaning, "not-a-view", 1347, "%q is a table, not a view", t.Name).
			WithHint("use DROP TABLE")
	}

	if n.IfExists {
		d.exec.addWarning(Warning{Code: "unknown-table", Message: "there is no view " + name.Name})
		return d.exec.constantResult(&logical.Values{}), nil
	}
	return nil, d.exec.errorf(name.Pos, errs.NotFound, "unknown-table", 1051, "there is no view %q", name.Name)
}
