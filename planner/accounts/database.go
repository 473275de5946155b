package accounts

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
)

func (c *Change) putDatabase(n *sqlparse.PutDatabase) step {
	put := func(e *access.Edit) error {
		if len(n.Ignored) > 0 {
			c.warn("clause-ignored", "these clauses have no effect: "+strings.Join(n.Ignored, ", "))
		}
		switch {
		case n.Create && n.Lenient && e.HasDatabase(n.Name): // tools such as dbt send this without being administrators
			return access.ErrDatabaseExists(n.Name)
		case n.Create:
			return e.CreateDatabase(n.Name, *cmp.Or(n.MaxBytes, new(int64)))
		case n.MaxBytes != nil:
			return e.SetDatabaseQuota(n.Name, *n.MaxBytes)
		}
		return e.CheckDatabase(n.Name)
	}
	return c.tolerate(n.Lenient, put, "database-exists", "unknown-database")
}

func (c *Change) dropDatabase(n *sqlparse.DropDatabase) step {
	drop := func(e *access.Edit) error { return e.DropDatabase(n.Name) }
	isLost := func(r access.Read) bool { return strings.EqualFold(c.Snapshot.DatabaseOf(r.Table.Name), n.Name) }
	warnOfLists := func(e *access.Edit) error {
		for _, p := range e.Policy().RowPolicies() {
			if slices.ContainsFunc(p.Reads, isLost) {
				c.warn("policy-list-dropped", fmt.Sprintf("row policy %s reads a list in %s; those to whom it applies "+
					"cannot read %s until it is replaced", p.Name, n.Name, p.Table.Name))
			}
		}
		return nil
	}
	return c.tolerate(n.Lenient, sequence(drop, warnOfLists), "unknown-database")
}
