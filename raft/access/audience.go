package access

import (
	"cmp"
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Audience lists the users and roles to which a row policy or mask applies. A new rule without To applies to [Public].
type Audience struct {
	To     []string `json:"to"`
	Except []string `json:"except,omitempty"`
}

// String returns the audience as it is written after TO.
func (a Audience) String() string {
	s := cmp.Or(strings.Join(a.To, ", "), "nobody")
	if len(a.Except) > 0 {
		s += " EXCEPT " + strings.Join(a.Except, ", ")
	}
	return s
}

// audience checks the names and returns them in lower case.
func (e *Edit) audience(a Audience) (out Audience, err error) {
	for i, name := range slices.Concat(a.To, a.Except) {
		switch {
		case !e.isTaken(name) && (fold(name) != Public || i >= len(a.To)):
			return out, errUnknownGrantee(name)
		case i < len(a.To):
			out.To = append(out.To, fold(name))
		default:
			out.Except = append(out.Except, fold(name))
		}
	}
	if len(out.To) == 0 {
		out.To = []string{Public}
	}
	return out, nil
}

// forget removes a dropped user or role wherever its name allows something, so that a namesake gains nothing.
func (e *Edit) forget(name string) {
	name = fold(name)
	for _, old := range e.policy.RowPolicies() {
		p := *old
		allowing := &p.To
		if p.Restrictive {
			allowing = &p.Except
		}
		if slices.Contains(*allowing, name) {
			*allowing = without(*allowing, name)
			e.policy.rowPolicies.set(p.key(), &p)
		}
	}
	for _, old := range e.policy.Masks() {
		if m := *old; slices.Contains(m.Except, name) {
			m.Except = without(m.Except, name)
			e.policy.masks.set(m.key(), &m)
		}
	}
}

// checkRoleUnused refuses to drop a role whose members could then see more.
func (p *Policy) checkRoleUnused(role string) error {
	inUse := func(rule, name, table string) error {
		return errs.New(errs.Conflict, "role-in-use", "%s %q of table %q names role %q", rule, name, table, role).
			WithHint("drop or replace it first")
	}
	for _, rp := range p.RowPolicies() {
		if slices.Contains(slices.Concat(rp.To, rp.Except), fold(role)) {
			return inUse("row policy", rp.Name, rp.Table.Name)
		}
	}
	for _, m := range p.Masks() {
		if slices.Contains(m.To, fold(role)) {
			return inUse("the mask on column", m.Column.Name, m.Table.Name)
		}
	}
	return nil
}

// CheckRedefinition refuses a definition that renames or drops a column on which a row policy or mask depends. A
// column gets a new ID when its type changes, so only its name ties it to the rule for good.
func (p *Policy) CheckRedefinition(old, next *schema.Table) error {
	for _, c := range p.RuledColumns(old, next) {
		if i := next.ColumnByID(c.ID); i < 0 || fold(next.Columns[i].Name) != fold(c.Name) {
			return errs.New(errs.Conflict, "column-in-use", "a row policy or mask depends on column %q of table %q",
				c.Name, old.Name).WithHint("an administrator must drop it first; see SHOW POLICIES")
		}
	}
	return nil
}

// RuledColumns lists the columns of a table that its row policies and masks need in its next definition.
func (p *Policy) RuledColumns(t, next *schema.Table) (ruled []schema.Column) {
	filtered, masked := map[string]bool{}, map[string]bool{}
	for _, rp := range p.policiesByTable[fold(t.Name)] {
		for _, c := range rp.Conditions {
			filtered[fold(c.Column.Name)] = true
		}
	}
	for _, rp := range p.RowPolicies() {
		for _, read := range rp.Reads {
			if fold(read.Table.Name) == fold(t.Name) {
				for _, name := range read.Columns {
					filtered[fold(name)] = true
				}
			}
		}
	}
	for _, m := range p.masksByTable[fold(t.Name)] {
		// A column that a restore has closed can be dropped again without being opened first.
		if droppedAgain := isClosure(m.Name) && next.ColumnByID(m.Column.ID) < 0; !droppedAgain {
			masked[fold(m.Column.Name)] = true
		}
	}

	for _, c := range t.Columns {
		if filtered[fold(c.Name)] || masked[fold(c.Name)] || masked[mainColumn(c.Name)] {
			ruled = append(ruled, c)
		}
	}
	return ruled
}
