package access

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// RowPolicy shows its audience the rows that pass its condition. Permissive policies add up. Once a table has one,
// those to whom none applies see no rows, unless they manage the table or their grant is limited to sources. A
// restrictive policy takes rows away from whatever else shows them. No policy hides a hospital's own rows.
type RowPolicy struct {
	Name       string      `json:"name"`
	Table      Ref         `json:"table"`
	Conditions []Condition `json:"conditions,omitempty"` // all must hold
	Audience

	Restrictive bool   `json:"restrictive,omitempty"`
	Using       string `json:"using,omitempty"` // SQL, for what Conditions cannot say
	Reads       []Read `json:"reads,omitempty"` // what Using reads: first the table itself, then its lists
}

// Read names the columns of one table that a policy's SQL depends on.
type Read struct {
	Table   Ref      `json:"table"`
	Columns []string `json:"columns,omitempty"`
}

// RowRule is a RowPolicy for one user and one table definition.
type RowRule struct {
	Policy     *RowPolicy
	Matches    []Match
	Attributes map[string][]string // the user's, if the policy has SQL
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
	OrNull bool `json:",omitempty"` // a row without a value passes too
}

// Predicate returns the conditions as SQL.
func (p *RowPolicy) Predicate() string {
	if len(p.Conditions) == 0 {
		return cmp.Or(p.Using, "TRUE")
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

// IsList reports whether a row policy on another table reads t.
func (p *Policy) IsList(t *schema.Table) bool {
	return slices.ContainsFunc(p.RowPolicies(), func(rp *RowPolicy) bool { return rp.ReadsList(t.ID) })
}

// ReadsColumn reports whether the SQL of a row policy reads a column, in its own table or in a list.
func (p *Policy) ReadsColumn(table, column string) bool {
	return slices.ContainsFunc(p.RowPolicies(), func(rp *RowPolicy) bool {
		return slices.ContainsFunc(rp.Reads, func(r Read) bool {
			return fold(r.Table.Name) == fold(table) && containsName(r.Columns, column)
		})
	})
}

// CountRowPolicies counts the policies on a table.
func (p *Policy) CountRowPolicies(table string) (permissive, restrictive int) {
	for rp := range p.rowPolicies.all {
		switch {
		case fold(rp.Table.Name) != fold(table):
		case rp.Restrictive:
			restrictive++
		default:
			permissive++
		}
	}
	return permissive, restrictive
}

func (b *partBuilder) applyRowPolicies() (err error) {
	if b.kind == hospitalSources {
		return nil
	}

	least := throughOtherRole
	if b.kind == ownSources {
		least = throughChain
	}

	var permissive, ofOtherRoles, restrictive, liftedByManage []*RowPolicy
	closed := false
	for _, p := range b.policy.rowPoliciesOn(b.current()) {
		if isClosure(p.Name) {
			continue
		}
		closed = closed || !p.Restrictive
		switch how := b.closenessOf(p.Audience); {
		case how == notApplied && p.Restrictive && slices.Contains(p.To, Public) && !b.isNamedIn(p.Except):
			liftedByManage = append(liftedByManage, p)
		case how < least:
		case p.Restrictive:
			restrictive = append(restrictive, p)
		case b.isNamedIn(p.Except), b.wasNamedIn(p.Except...): // here an exception takes away, so any role counts
			// It must not free a grant for some sources from the only policy that narrows it.
			b.part.Filtered = b.part.Filtered || !b.chain.isNamedIn(p.Except...)
		case how == throughOtherRole:
			ofOtherRoles = append(ofOtherRoles, p)
		default:
			permissive = append(permissive, p)
		}
	}

	switch exempt := (b.manages || b.kind != allSources) && !b.part.Filtered; {
	case !closed || len(permissive) > 0:
	case !exempt:
		b.part.Filtered = true
		b.because("rows", "none", "the table has row policies, and none applies")
	case len(ofOtherRoles) > 0: // the chain alone would show more, so they only narrow
		permissive = ofOtherRoles
		restrictive = append(restrictive, liftedByManage...) // these are a study's rows, so its opt-outs hold
	case b.manages:
		b.because("rows", "all", "MANAGE exempts from row policies that do not name the user or its roles")
	}

	if b.part.AnyOf, err = b.rowRules(permissive); err != nil {
		return err
	}
	b.part.Filtered = b.part.Filtered || len(permissive) > 0
	if slices.ContainsFunc(b.part.AnyOf, RowRule.passesAll) {
		b.part.Filtered, b.part.AnyOf = false, nil
	}

	b.part.AllOf, err = b.rowRules(restrictive)
	b.part.AllOf = slices.DeleteFunc(b.part.AllOf, RowRule.passesAll)
	return err
}

// predicate returns the rule as SQL, with the user's values in its simple conditions.
func (r RowRule) predicate() string {
	p := RowPolicy{Using: r.Policy.Using}
	for _, m := range r.Matches {
		p.Conditions = append(p.Conditions, Condition{Column: Ref{Name: m.Column.Name}, Not: m.Not, Values: m.Values})
	}
	if len(p.Conditions) > 0 && p.Using != "" { // a study's
		return p.Predicate() + " AND " + p.Using
	}
	return p.Predicate()
}

func (r RowRule) passesAll() bool { return len(r.Matches) == 0 && r.Policy.Using == "" }

func (b *partBuilder) rowRules(policies []*RowPolicy) (rules []RowRule, _ error) {
	for _, p := range policies {
		rule, err := b.rowRule(p)
		if err != nil {
			return nil, err
		}
		rules = append(rules, rule)
	}
	return rules, nil
}

func (b *partBuilder) rowRule(p *RowPolicy) (RowRule, error) {
	rule := RowRule{Policy: p}
	attributes := withEntry(maps.Clone(b.user.Attributes), NameAttribute, []string{b.user.Name})
	if p.Using != "" {
		rule.Attributes = attributes
	}

	for _, c := range p.Conditions {
		column, ok := resolve(b.table, p.Table, c.Column)
		if !ok {
			return rule, b.errOutdated("row policy")
		}
		if c.Attribute != "" {
			c.Values = attributes[c.Attribute]
		}
		rule.Matches = append(rule.Matches, Match{Column: column, Not: c.Not, Values: c.Values})
	}

	if b.explain && p.Restrictive {
		b.because("rows", "only if "+rule.predicate(), "ROW POLICY %s AS RESTRICTIVE TO %s", p.Name, p.Audience)
	} else if b.explain {
		b.because("rows", rule.predicate(), "ROW POLICY %s TO %s", p.Name, p.Audience)
	}
	return rule, nil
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
