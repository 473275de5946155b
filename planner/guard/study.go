package guard

import (
	"slices"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/schema"
)

// InDatabase returns the Resolver for the query of an ordinary view in a database, which may choose a study.
func (r *Resolver) InDatabase(database string) *Resolver {
	rights := r.rights.InDatabase(database)
	if rights == r.rights {
		return r
	}
	return r.derive("in "+database, func(d *Resolver) { d.rights = rights })
}

// IsStudyDatabase implements bind.Policy.
func (r *Resolver) IsStudyDatabase(name string) bool { return r.rights.Policy().StudyOf(name) != nil }

// study returns the role of the study to which the principal owes the table, or "".
func (d decision) study(policy *access.Policy) string {
	for _, p := range d.view.Parts {
		if p.Study != "" {
			return p.Study
		}
		if p.Through == d.table.Database && policy.StudyOf(p.Through) != nil {
			return p.Through
		}
	}
	return ""
}

// Own returns the decisions for the statement's principal, without those for the owners of its views.
func (list Decisions) Own() Decisions {
	return slices.DeleteFunc(slices.Clone(list), func(d decision) bool { return d.borrowed })
}

// On returns the decisions on the tables and views that pass a test.
func (list Decisions) On(test func(*schema.Table) bool) Decisions {
	return slices.DeleteFunc(slices.Clone(list), func(d decision) bool { return !test(d.table) })
}

// Studies lists the roles of the studies through which the tables are read, sorted.
func (list Decisions) Studies(policy *access.Policy) (roles []string) {
	for _, d := range list {
		if role := d.study(policy); role != "" && !slices.Contains(roles, role) {
			roles = append(roles, role)
		}
	}
	slices.Sort(roles)
	return roles
}

// Beyond names a table of which the decisions show more than the role of a study sees, or returns "".
func (list Decisions) Beyond(policy *access.Policy, role string) string {
	members := policy.For(access.StudyPrincipal("", role))
	for _, d := range list {
		if d.view.Readable && !withAttributes(members.Table(d.table)).Covers(withAttributes(d.view)) {
			return d.table.Name
		}
	}
	return ""
}

// withAttributes writes the user's attributes into the SQL of a view's rules. A rule that uses none is then equal for
// all users.
func withAttributes(view access.TableView) access.TableView {
	resolve := func(rules []access.RowRule) []access.RowRule {
		rules = slices.Clone(rules)
		for i, rule := range rules {
			if text, err := sqlparse.WithAttributes(rule.Policy.Using, rule.Attributes); err == nil {
				rules[i] = access.RowRule{Policy: &access.RowPolicy{Using: text}, Matches: rule.Matches}
			}
		}
		return rules
	}
	view.Parts = slices.Clone(view.Parts)
	for i, p := range view.Parts {
		view.Parts[i].AnyOf, view.Parts[i].AllOf = resolve(p.AnyOf), resolve(p.AllOf)
	}
	return view
}
