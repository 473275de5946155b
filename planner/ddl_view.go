package planner

import (
	"maps"
	"slices"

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
		if err := d.exec.guard.CanRedefine(old); err != nil {
			return nil, d.exec.withPosition(err, n.Pos, 0)
		}
		expect = old.Version
	}

	v, err := d.defineView(n)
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

// defineView binds a view. Its stored text is read in its own database, so if another one is current, that is written
// before each table that names none: under USE a, CREATE VIEW b.v AS SELECT * FROM t stores SELECT * FROM `a`.t.
func (d *ddlHandler) defineView(n *sqlparse.CreateView) (*schema.Table, error) {
	unqualified := map[int]bool{} // by offset
	b := d.exec.newBinder()
	b.Params = nil // a view outlives the request and its parameters
	b.OnUnqualified = func(p sqlparse.Pos) { unqualified[p.Offset] = true }
	v, err := b.DefineView(n)
	d.exec.warn(b.Warnings)
	if err != nil || len(unqualified) == 0 || b.Use == v.DatabaseName() {
		return v, err
	}

	for _, at := range slices.Backward(slices.Sorted(maps.Keys(unqualified))) {
		b.Text = b.Text[:at] + "`" + b.Use + "`." + b.Text[at:]
	}
	clear(unqualified)

	// Binding it again proves that no name was missed.
	stmt, _ := sqlparse.ParseWith(b.Text, d.exec.options)
	if again, ok := stmt.(*sqlparse.CreateView); ok {
		again.Database, again.Name = n.Database, n.Name
		if v, err = b.DefineView(again); err == nil && len(unqualified) == 0 {
			return v, nil
		}
	}
	return nil, d.exec.errorf(n.Pos, errs.Meaning, "unqualified-table", 1046,
		"view %q is not in the current database, so its query must name the database of each table", n.Name)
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
