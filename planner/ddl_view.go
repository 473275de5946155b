package planner

import (
	"cmp"
	"maps"
	"slices"

	"github.com/assaydb/assay/planner/guard"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/raft/summary"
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

	traits, err := d.viewTraits(n, old)
	if err != nil {
		return nil, d.exec.withPosition(err, n.Pos, 1142)
	}
	if d.exec.snap.ExcludesLastRelease() { // a view must not raise the format level
		if traits.Zone = schema.ReadersZone; traits.Definer {
			traits.Zone = cmp.Or(d.exec.req.Zone, "UTC")
		}
	}
	v, err := d.defineViewFor(n, traits)
	if err != nil {
		return nil, err
	}
	v.Traits = traits

	d.warnIgnored(n.Ignored)
	res, err := d.propose(&catalog.PutTable{Table: *v, Expect: expect, At: d.exec.now().UnixMicro()})
	return res, d.exec.withPosition(err, n.Pos, 1050)
}

// defineViewFor binds a view with its owner's rights if it will be read with those, so that * means the same columns.
func (d *ddlHandler) defineViewFor(n *sqlparse.CreateView, traits schema.Traits) (v *schema.Table, err error) {
	s := d.exec
	draft := &schema.Table{Name: n.Name, View: &schema.View{Query: n.Text}, Traits: traits}
	hasCallersRights := traits.Owner == s.principal.UserID && s.guard.Rights().Policy().StudyOfObject(draft) == ""
	if !traits.Definer || hasCallersRights {
		defer func(caller *guard.Resolver) { s.guard = caller }(s.guard)
		s.guard = s.guard.InDatabase(n.Database)
		return d.defineView(n)
	}

	err = s.withRightsOf(saved.ObjectOf(s.guard.Rights().Policy(), draft), func() error {
		v, err = d.defineView(n)
		return err
	})
	return v, err
}

// defineView binds a view. Its stored text is read in its own database, so if another one is current, that is written
// before each table that names none: under USE a, CREATE VIEW b.v AS SELECT * FROM t stores SELECT * FROM `a`.t.
func (d *ddlHandler) defineView(n *sqlparse.CreateView) (*schema.Table, error) {
	unqualified := map[int]string{} // the databases, by offset
	b := d.exec.newBinder()
	b.Params = nil // a view outlives the request and its parameters
	b.OnUnqualified = func(p sqlparse.Pos, database string) { unqualified[p.Offset] = database }
	v, err := b.DefineView(n)
	d.exec.warn(b.Warnings)
	if err == nil {
		err = d.exec.refuseMistakes()
	}
	isElsewhere := func(database string) bool { return database != v.DatabaseName() }
	if err != nil || !slices.ContainsFunc(slices.Collect(maps.Values(unqualified)), isElsewhere) {
		return v, err
	}

	for _, at := range slices.Backward(slices.Sorted(maps.Keys(unqualified))) {
		b.Text = b.Text[:at] + "`" + unqualified[at] + "`." + b.Text[at:]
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

// viewTraits says whose a view is, and who sees it. old is the view that it replaces, or nil.
func (d *ddlHandler) viewTraits(n *sqlparse.CreateView, old *schema.Table) (t schema.Traits, err error) {
	s, policy := d.exec, d.exec.guard.Rights().Policy()
	if old != nil && !d.keepsOwner(n, old) {
		old = nil
	}
	t.Database = n.Database
	if t.Owner, err = s.nextOwner(old); err != nil {
		return t, err
	}
	if !n.Definer {
		return t, nil
	}

	if !saved.HasAllRights(s.guard.Rights()) {
		return t, errs.New(errs.Denied, "access-denied",
			"the view would have all your rights, which this session lacks").
			WithHint("use a token without a scope, and SET ROLE ALL")
	}

	// Only administrators grant, so only their views reach others by being put into a study's database.
	shares := n.Database != "" && policy.For(access.OwnerPrincipal("", t.Owner)).Can(access.Administer) == nil
	if old != nil && old.Definer {
		shares = !old.Private && s.guard.Rights().Can(access.Administer) == nil
	}
	t.Definer, t.Private = true, !shares

	draft := &schema.Table{Name: n.Name, Traits: t}
	if old != nil {
		draft.Study = old.Study
	}
	s.recordStudy(draft, summary.Definition{Query: n.Text, Database: s.req.CurrentDatabase()}, old != nil)
	return draft.Traits, nil
}

// keepsOwner is false for an ordinary view, which has no rights of its own: its owner is whoever wrote its query, and
// only limits what stored statements read through it. But a view must not gain an administrator's rights because
// SQL SECURITY DEFINER was forgotten once and then added again.
func (d *ddlHandler) keepsOwner(n *sqlparse.CreateView, old *schema.Table) bool {
	rights := d.exec.guard.Rights()
	handsOutData := n.Definer || rights.Policy().IsGranted(old)
	return old.Definer || handsOutData && old.Owner != "" && rights.Can(access.Administer) == nil
}
