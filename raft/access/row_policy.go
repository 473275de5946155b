package access

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// RowPolicy shows its audience the rows that pass all its conditions. Several policies add up. Once a table has one,
// those to whom none applies see no rows, unless they manage the table or their grant is limited to sources.
type RowPolicy struct {
	Name       string      `json:"name"`
	Table      Ref         `json:"table"`
	Conditions []Condition `json:"conditions,omitempty"`
	Audience
}

// Condition compares a column with a list of values, or with those of a user's attribute. NULL never passes, and
// nothing passes for a user who lacks the attribute.
type Condition struct {
	Column    Ref      `json:"column"`
	Not       bool     `json:"not,omitempty"`
	Values    []string `json:"values,omitempty"`
	Attribute string   `json:"attribute,omitempty"`
}

// NameAttribute is the attribute that always holds the user's name.
const NameAttribute = "user"

// Match is a Condition for one user and one table definition. No row passes if Values is empty.
type Match struct {
	Column schema.Column
	Not    bool
	Values []string
}

// Predicate returns the conditions as SQL.
func (p *RowPolicy) Predicate() string {
	if len(p.Conditions) == 0 {
		return "TRUE"
	}

	var terms []string
	for _, c := range p.Conditions {
		operator, values := " IN (", join(c.Values, quoteText)
		if c.Not {
			operator = " NOT IN ("
		}
		if c.Attribute != "" {
			values = "USER_ATTRIBUTE(" + quoteText(c.Attribute) + ")"
		}
		terms = append(terms, quoteName(c.Column.Name)+operator+values+")")
	}
	return strings.Join(terms, " AND ")
}

func (p *RowPolicy) key() string { return p.Table.Name + "/" + p.Name }

func (b *viewBuilder) applyRowPolicies() error {
	policies := b.policy.policiesByTable[fold(b.table.Name)]
	for _, p := range policies {
		if b.isSubjectTo(p.Audience) {
			if err := b.addAlternative(p); err != nil {
				return err
			}
		}
	}

	switch {
	case len(policies) == 0 || b.view.Filtered:
	case b.manages:
		b.because("rows", "all", "MANAGE exempts from row policies that do not name the user or its roles")
	case b.allSources:
		b.view.Filtered = true
		b.because("rows", "none", "the table has row policies, and none applies")
	}
	if slices.ContainsFunc(b.view.Rows, func(matches []Match) bool { return len(matches) == 0 }) {
		b.view.Filtered, b.view.Rows = false, nil
	}
	return nil
}

func (b *viewBuilder) addAlternative(p *RowPolicy) error {
	var matches []Match
	var resolved RowPolicy
	for _, c := range p.Conditions {
		column, ok := resolve(b.table, p.Table, c.Column)
		if !ok {
			return b.errOutdated("row policy")
		}
		if c.Attribute == NameAttribute {
			c.Values = []string{b.user.Name}
		} else if c.Attribute != "" {
			c.Values = b.user.Attributes[c.Attribute]
		}
		c.Attribute = ""
		matches, resolved.Conditions = append(matches, Match{column, c.Not, c.Values}), append(resolved.Conditions, c)
	}

	b.view.Filtered, b.view.Rows = true, append(b.view.Rows, matches)
	if b.explain {
		b.because("rows", resolved.Predicate(), "ROW POLICY %s TO %s", p.Name, p.Audience)
	}
	return nil
}

// CreateRowPolicy adds a row policy. Its table and columns are given by name.
func (e *Edit) CreateRowPolicy(p RowPolicy) error {
	t, err := e.table(p.Table.Name)
	if err != nil {
		return err
	}
	if err := schema.ValidateName("row policy", p.Name); err != nil {
		return err
	}
	if _, exists := e.policy.rowPolicies.get(p.key()); exists {
		return errs.New(errs.Conflict, "policy-exists", "table %q already has a row policy %q", t.Name, p.Name)
	}

	p.Table, p.Conditions = Ref{t.ID, t.Name}, slices.Clone(p.Conditions)
	for i := range p.Conditions {
		c := &p.Conditions[i]
		if c.Column, err = columnRef(t, c.Column.Name); err != nil {
			return err
		}
		if c.Attribute = fold(c.Attribute); (c.Attribute == "") == (len(c.Values) == 0) {
			return errs.New(errs.Meaning, "bad-policy", "the condition on %q needs either values or an attribute",
				c.Column.Name)
		}
	}

	if p.Audience, err = e.audience(p.Audience); err != nil {
		return err
	}
	e.policy.rowPolicies.set(p.key(), &p)
	return nil
}

// DropRowPolicy removes a row policy, even if its table no longer exists.
func (e *Edit) DropRowPolicy(name, table string) error {
	if err := e.actor.Can(Administer); err != nil {
		return err
	}

	p := RowPolicy{Name: name, Table: Ref{Name: table}}
	if _, ok := e.policy.rowPolicies.get(p.key()); !ok {
		return errs.New(errs.NotFound, "unknown-policy", "table %q has no row policy %q", table, name)
	}
	e.policy.rowPolicies.remove(p.key())
	return nil
}
