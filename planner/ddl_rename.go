package planner

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// renameTables commits all renames of a statement, and the rules that follow the tables, with one command.
func (d *ddlHandler) renameTables(n *sqlparse.RenameTables) (res *Result, err error) {
	s := d.exec
	if err := d.prepareRename(n); err != nil {
		return nil, s.withPosition(err, n.From[0].Pos, 0)
	}

	warnings := s.warnings
	err = catalog.RetryOnConflict(func() error {
		if err != nil { // the access policy has changed meanwhile
			s.pinNewest()
			s.warnings = warnings
		}
		res, err = d.tryRename(n)
		return err
	})
	return res, s.withPosition(err, n.From[0].Pos, 0)
}

// prepareRename protects the tables, once it has seen that they can be renamed.
func (d *ddlHandler) prepareRename(n *sqlparse.RenameTables) error {
	s, warnings := d.exec, d.exec.warnings
	list, err := d.netRenamings(n)
	s.warnings = warnings // tryRename gives them
	if err != nil || len(list) == 0 {
		return err
	}
	cmd, err := s.guard.Rights().Policy().RenameCommand(list, s.now())
	if err != nil {
		return err
	}
	if _, err := s.snap.DryRun(cmd); err != nil {
		return err
	}

	defer s.pinNewest()
	return d.protectRenamed(list)
}

func (d *ddlHandler) tryRename(n *sqlparse.RenameTables) (*Result, error) {
	s, policy := d.exec, d.exec.guard.Rights().Policy()
	list, err := d.netRenamings(n)
	if err != nil {
		return nil, err
	}
	res := s.constantResult(&logical.Values{})
	if len(list) == 0 {
		return res, nil
	}

	cmd, err := policy.RenameCommand(list, s.now())
	if err != nil {
		return nil, err
	}
	for _, r := range list {
		if policy.HasRules(r.Table.Name) {
			s.addWarning(Warning{Code: "rules-moved", Message: fmt.Sprintf("the masks and row policies of %s are now "+
				"on %s; a table with those columns that takes the old name gets a copy",
				r.Table.Name, r.Name)})
		}
	}
	if s.req.DryRun || s.accounts == nil {
		return d.propose(cmd)
	}

	out, err := s.accounts.Rename(s.ctx, cmd)
	if err != nil {
		return nil, err
	}
	res.CatalogIndex, res.Changed = out.Index, true
	return res, nil
}

// netRenamings plays the renames from left to right, and returns where each table ends up.
func (d *ddlHandler) netRenamings(n *sqlparse.RenameTables) (list []access.Renaming, _ error) {
	s := d.exec
	moved := map[string]access.Renaming{} // by name in lower case; Table is nil where a name has become free
	for i, from := range n.From {
		r, known := moved[strings.ToLower(from.Name)]
		var err error
		if !known {
			r.Table, err = d.findRenamable(from)
		} else if r.Table == nil {
			err = s.errorf(from.Pos, errs.NotFound, "unknown-table", 1146, "there is no table %q", from.Name)
		}
		if n.IfExists && errs.Is(err, errs.NotFound) {
			s.addWarning(Warning{Code: "unknown-table", Message: "there is no table " + from.Name})
			continue
		} else if err != nil {
			return nil, err
		}

		to := n.To[i]
		s.footprint.addName(to.Name)
		moved[strings.ToLower(from.Name)] = access.Renaming{}
		holder, known := moved[strings.ToLower(to.Name)]
		_, isTable := s.snap.Table(to.Name)
		_, isView := s.snap.View(to.Name)
		if holder.Table != nil || !known && (isTable || isView) {
			return nil, s.errorf(to.Pos, errs.Conflict, "table-exists", 1050, "%q already exists", to.Name)
		}
		if err := checkNewName(to.Name); err != nil {
			return nil, s.withPosition(err, to.Pos, 1050)
		}
		if err := s.checkMoveAcrossStudies(r.Table, to); err != nil {
			return nil, err
		}
		moved[strings.ToLower(to.Name)] = access.Renaming{Table: r.Table, Name: to.Name}
	}

	for _, name := range slices.Sorted(maps.Keys(moved)) {
		if r := moved[name]; r.Table != nil && r.Name != r.Table.Name {
			list = append(list, r)
		}
	}
	return list, nil
}

// checkMoveAcrossStudies keeps patients' rows, and what reads them with its owner's rights, from entering or leaving a
// study's database under a new name.
func (s *execution) checkMoveAcrossStudies(t *schema.Table, to sqlparse.TableName) error {
	database, runsAsOwner := s.snap.DatabaseOf(to.Name), t.Definer || catalog.IsComputed(t)
	switch {
	case database == t.Database:
	case s.guard.IsStudyDatabase(t.Database) && (t.FromProtected || runsAsOwner):
		return s.errorf(to.Pos, errs.Denied, "leaves-study", 1142,
			"%q must stay in its study's database, where refusals and the end reach it", t.Name)
	case s.guard.IsStudyDatabase(database) && (t.IsAboutPeople() || runsAsOwner):
		return s.errorf(to.Pos, errs.Denied, "exceeds-study", 1142,
			"%q may hold more than the members of %s may read", t.Name, database).
			WithHint("choose the study, and make it again there")
	}
	return nil
}

// findRenamable needs the rights to drop the table and to create one. Its renamer must also be able to read it, since
// a view with its owner's rights may be waiting for the new name.
func (d *ddlHandler) findRenamable(name sqlparse.TableName) (*schema.Table, error) {
	s, rights := d.exec, d.exec.guard.Rights()
	s.footprint.addName(name.Name)
	if v, ok := s.newBinder().FindView(name.Name); ok {
		err := cmp.Or(rights.CanOn(access.Manage, v.Table), rights.CanIn(access.Manage, v.Database))
		return v.Table, s.withPosition(err, name.Pos, 0)
	}

	t, readable, err := s.newBinder().FindTable(name.Name, name.Pos)
	if err != nil {
		return nil, err
	}
	err = cmp.Or(s.guard.CanManage(t), rights.CanIn(access.Manage, t.Database), readable.Refusal,
		catalog.CheckNotSummary(t))
	return t, s.withPosition(err, name.Pos, 0)
}

func checkNewName(name string) error {
	return cmp.Or(schema.ValidateName("table", name), schema.CheckReserved(name))
}
