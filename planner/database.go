package planner

import (
	"cmp"
	"strings"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

// CurrentDatabase returns the database of the request's unqualified names, in lower case.
func (r *Request) CurrentDatabase() string {
	return strings.ToLower(cmp.Or(r.Database, r.Session.Database()))
}

func (s *execution) useDatabase(n *sqlparse.Use) (*Result, error) {
	if err := s.checkDatabase(n.Database, n.Pos); err != nil {
		return nil, err
	}
	next := s.session.Clone()
	next.SetDatabase(n.Database)
	return s.saveSettings(next)
}

// checkDatabase refuses a database that the principal does not see. The name may be "".
func (s *execution) checkDatabase(name string, p sqlparse.Pos) error {
	if catalog.DatabaseKey(name) == "" {
		return nil
	}
	return s.withPosition(bind.CheckDatabase(s.guard, name), p, 0)
}

// authorize gives the targets of a statement their names in the catalog, and checks the rights that do not depend on
// its tables. It returns the statement's kind.
func (s *execution) authorize(stmt sqlparse.Statement) (string, error) {
	unresolved := sqlparse.ResolveTargets(stmt, s.resolveTarget)
	if _, ok := s.copyForSteward(stmt); ok {
		unresolved = nil
	}
	if change, ok := stmt.(sqlparse.AccessChange); ok {
		s.footprint.Subjects = change.Subjects()
	}
	kind, err := s.guard.Authorize(stmt)
	return kind, cmp.Or(err, s.checkDatabase(s.req.Database, sqlparse.Pos{}), unresolved)
}

// resolveTarget is a sqlparse.TargetResolver. The database becomes that of schema.Traits.
func (s *execution) resolveTarget(p sqlparse.Pos, database, name *string) error {
	*database, *name = targetName(s.req.CurrentDatabase(), *database, *name)
	err := checkTarget(s.guard.Rights(), s.guard.Today(), *database, *name)
	if t, hidden := s.snap.Table(*name); hidden && err != nil && t.Database == *database {
		s.footprint.addTable(t, bind.Access{}) // the audit log says who was turned away
	}
	return s.withPosition(err, p, 0)
}

// LoadTarget returns the name in the catalog of the table of LOAD DATA. current is the choice of USE.
func LoadTarget(r *access.Rights, snap *catalog.Snapshot, current string, n *sqlparse.LoadData) (string, error) {
	database, name := targetName(current, n.Database, n.Table)
	return name, checkTarget(r, snap, database, name)
}

func targetName(current, database, table string) (key, name string) {
	if database == "" && current != system.InformationSchema { // which has nothing to change
		database = current
	}
	return catalog.DatabaseKey(database), catalog.TableName(database, table)
}

// checkTarget makes sure that a name of the catalog can only mean a table of the database that the statement names.
func checkTarget(r *access.Rights, snap *catalog.Snapshot, database, name string) error {
	switch {
	case !r.SeesDatabase(snap, database):
		e := errs.New(errs.Meaning, "unknown-database", "there is no database %q to change", database)
		e.MySQL = 1049
		return e.WithHint("tables and views are in the database %s", strings.Join(r.Databases(snap), " or "))
	case snap.DatabaseOf(name) == database:
		return nil
	}

	e := errs.New(errs.NotFound, "unknown-table", "there is no table %q", name)
	if r.SeesDatabase(snap, snap.DatabaseOf(name)) {
		e.WithHint("quote the database and the table separately: `%s`", strings.Replace(name, ".", "`.`", 1))
	}
	return e
}
