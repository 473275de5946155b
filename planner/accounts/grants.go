package accounts

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/schema"
)

// BI tools parse SHOW GRANTS, so it has MySQL's form: one line per object, starting with *.*, and then the roles. It
// includes what comes from roles, if they are active. What MySQL lacks follows the grantee, where parsers do
// not look.
//
//	GRANT USAGE ON *.* TO `ana`@`%`
//	GRANT SELECT (`crp`, `site`) ON `assay`.`labs` TO `ana`@`%`
//	GRANT INSERT ON `assay`.`labs` TO `ana`@`%` FOR SOURCE 'H1'
//	GRANT `study`@`%` TO `ana`@`%`

// grantTarget identifies a line of SHOW GRANTS.
type grantTarget struct{ database, table, sources string }

func targetOf(g access.Grant) grantTarget {
	if g.Table.ID == 0 {
		return grantTarget{g.Database, "", g.SourceClause()}
	}
	t := schema.Table{Name: g.Table.Name, Traits: schema.Traits{Database: g.Database}}
	return grantTarget{t.DatabaseName(), t.LocalName(), g.SourceClause()}
}

// grantLine holds the columns of each right; nil stands for all.
type grantLine map[access.Right][]string

func mergeGrants(r *access.Rights, tables []*schema.Table) ([]grantTarget, map[grantTarget]grantLine) {
	lines := map[grantTarget]grantLine{{}: {}}
	for _, g := range r.Grants(tables) {
		target := targetOf(g)
		if lines[target] == nil {
			lines[target] = grantLine{}
		}

		columns, known := lines[target][g.Right]
		if len(g.Columns) == 0 || known && columns == nil {
			lines[target][g.Right] = nil
			continue
		}
		for _, c := range g.Columns {
			columns = append(columns, c.Name)
		}
		slices.Sort(columns)
		lines[target][g.Right] = slices.Compact(columns)
	}

	return slices.SortedFunc(maps.Keys(lines), func(a, b grantTarget) int {
		return cmp.Or(cmp.Compare(a.database, b.database), cmp.Compare(a.table, b.table),
			cmp.Compare(a.sources, b.sources))
	}), lines
}

// privileges yields MySQL's names for the rights of a line, with their columns.
func (l grantLine) privileges(yield func(string, []string) bool) {
	if len(l) == 0 {
		yield("USAGE", nil)
	}
	for _, right := range append(access.AllRights(), access.History) {
		columns, held := l[right]
		for _, name := range mysqlNames(right) {
			if held && !yield(name, columns) {
				return
			}
		}
	}
}

func mysqlNames(right access.Right) []string {
	switch right {
	case access.Load:
		return []string{"INSERT"}
	case access.Manage:
		return []string{"CREATE", "DROP", "ALTER"}
	}
	return []string{strings.ToUpper(string(right))}
}

// showGrants names a table that a revocation hides only to a caller who reviews the policy.
func showGrants(r *access.Rights, tables []*schema.Table, reviews bool) *Listing {
	name := r.Principal().Name
	l, to := newListing("Grants for "+name+"@%"), " TO `"+name+"`@`%`"
	targets, lines := mergeGrants(r, tables)
	for _, target := range targets {
		var words []string
		for word, columns := range lines[target].privileges {
			if columns != nil {
				word += " (`" + strings.Join(columns, "`, `") + "`)"
			}
			words = append(words, word)
		}

		object := "*.*"
		if target.table != "" {
			object = "`" + target.database + "`.`" + target.table + "`"
		} else if target.database != "" {
			object = "`" + target.database + "`.*"
		}
		l.add("GRANT " + strings.Join(words, ", ") + " ON " + object + to + target.sources)
	}

	for _, d := range r.Definitions() {
		if r.Principal().Scope.Reaches(d) {
			l.add("GRANT " + d.Privilege() + to)
		}
	}
	for _, g := range r.Revocations() { // as MySQL lists partial revokes
		named := func(t *schema.Table) bool { return strings.EqualFold(t.Name, g.Table.Name) && r.SeesTable(t) }
		if g.Table.ID == 0 || reviews || slices.ContainsFunc(tables, named) {
			l.add("REVOKE " + strings.Join(mysqlNames(g.Right), ", ") + " ON " + g.Object() +
				" FROM `" + g.Grantee + "`@`%`")
		}
	}
	if roles := slices.DeleteFunc(r.Roles(), func(role string) bool { return role == name }); len(roles) > 0 {
		l.add("GRANT `" + strings.Join(roles, "`@`%`,`") + "`@`%`" + to)
	}
	return l
}

// anonymousGrants is SHOW GRANTS on a cluster without users.
func anonymousGrants(name string) *Listing {
	l := newListing("Grants for " + name)
	l.add("GRANT SELECT, INSERT, UPDATE, DELETE, CREATE, DROP, ALTER, CREATE VIEW, SHOW VIEW ON *.* TO `" + name + "`")
	return l
}

// Privileges lists the principal's grants for information_schema.
func Privileges(r *access.Rights, tables []*schema.Table) (all []system.Privilege) {
	if !r.Policy().HasUsers() {
		return nil
	}

	grantee := "'" + r.Principal().Name + "'@'%'"
	targets, lines := mergeGrants(r, tables)
	for _, target := range targets {
		for name, columns := range lines[target].privileges {
			if columns == nil {
				columns = []string{""}
			}
			for _, column := range columns {
				all = append(all, system.Privilege{
					Grantee: grantee, Database: target.database, Table: target.table, Column: column, Type: name,
				})
			}
		}
	}
	return all
}
