package definitions

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/raft/access"
)

type policy struct {
	Name        string `json:"name"`
	Table       string `json:"table"`
	Restrictive bool   `json:"restrictive,omitempty"`
	api.Audience
	Using string `json:"using"`
}

type mask struct{ api.Mask }

func readRules(ctx context.Context, c *cluster, into set) error {
	policies, err := list[api.RowPolicy](ctx, c, "/v1/policies")
	if err != nil {
		return err
	}
	for _, p := range policies {
		stored := access.RowPolicy{Using: p.Using}
		for _, k := range p.Conditions {
			stored.Conditions = append(stored.Conditions, access.Condition{
				Column: access.Ref{Name: k.Column}, Not: k.Not, Values: k.Values, Attribute: k.Attribute,
			})
		}
		d := &policy{p.Name, p.Table, p.Restrictive, into.existing(p.Audience), stored.Predicate()}
		// A permissive policy for nobody still closes its table to all who have no other.
		c.addRule(into, d, p.Table, len(d.To) > 0 || !p.Restrictive)
	}

	masks, err := list[api.Mask](ctx, c, "/v1/masks")
	for _, m := range masks {
		m.Audience = into.existing(m.Audience)
		c.addRule(into, &mask{m}, m.Table, len(m.To) > 0)
	}
	return err
}

func (c *cluster) addRule(into set, d definition, table string, hasEffect bool) {
	switch o := into.add(d); {
	case !into.hasTable(table):
		c.leaveOut(o, "its table was dropped")
	case !hasEffect:
		c.leaveOut(o, "all to whom it applied were dropped")
	}
}

// leaveOut hides a rule that has outlasted what it names, since no cluster would accept it anew.
func (c *cluster) leaveOut(o *object, why string) {
	o.implied = true
	c.warnf("%s is left out, because %s", o, why)
}

func (s set) hasTable(name string) bool {
	return slices.ContainsFunc(tableKeys(name), func(key string) bool { return s[key] != nil })
}

// existing returns an audience without dropped users. The users that it names must be exported with it.
func (s set) existing(a api.Audience) api.Audience {
	isGone := func(name string) bool {
		o := s.accountNamed(name)
		if o != nil && o.kind() == "user" {
			o.implied = false
		}
		return o == nil && name != access.Public
	}
	return api.Audience{To: slices.DeleteFunc(a.To, isGone), Except: slices.DeleteFunc(a.Except, isGone)}
}

func audienceClause(a api.Audience) (string, error) {
	if len(a.To) == 0 {
		return "", errors.New(`"to" is empty; name users or roles, or public for everybody`)
	}
	if len(a.Except) == 0 {
		return "TO " + quoteAll(a.To), nil
	}
	return "TO " + quoteAll(a.To) + " EXCEPT " + quoteAll(a.Except), nil
}

func (*policy) kind() string             { return "policy" }
func (p *policy) label() string          { return p.Name + " on " + p.Table }
func (p *policy) file() (string, string) { return "policies", p.Table }

func (p *policy) put(ctx context.Context, c *cluster, _ definition) error {
	clauses, err := audienceClause(p.Audience)
	if err != nil {
		return err
	}
	if p.Restrictive {
		clauses = "AS RESTRICTIVE " + clauses
	}
	return c.changeRule(ctx, "CREATE OR REPLACE ROW POLICY "+quote(p.Name)+" ON", p.Table,
		clauses+" USING ("+p.Using+"\n)")
}

func (p *policy) drop(ctx context.Context, c *cluster) error {
	return c.changeRule(ctx, "DROP ROW POLICY "+quote(p.Name)+" ON", p.Table, "")
}

func (*mask) kind() string             { return "mask" }
func (m *mask) file() (string, string) { return "policies", m.Table }

func (m *mask) label() string {
	return strings.TrimSpace(fmt.Sprintf("%s on %s (%s)", m.Name, m.Table, m.Column))
}

func (m *mask) put(ctx context.Context, c *cluster, _ definition) error {
	how := access.Masking{Method: access.MaskMethod(strings.ToLower(m.Method)), Length: m.Length, Label: m.Label}
	methods := []access.MaskMethod{access.MaskHash, access.MaskNull, access.MaskYear, access.MaskFirst}
	switch {
	case !slices.Contains(methods, how.Method):
		return fmt.Errorf("the method is hash, null, year or first, not %q", m.Method)
	case m.Label != "" && how.Method != access.MaskHash, m.Length != 0 && how.Method != access.MaskFirst:
		return errors.New("only the method hash takes a label, and only first takes a length")
	}
	audience, err := audienceClause(m.Audience)
	if err != nil {
		return err
	}

	clauses := fmt.Sprintf("(%s) %s USING %s", quote(m.Column), audience, how)
	if m.PerSource != nil {
		clauses += map[bool]string{true: " PER SOURCE", false: " WITHOUT SOURCE"}[*m.PerSource]
	}
	return c.changeRule(ctx, m.statement("CREATE OR REPLACE"), m.Table, clauses)
}

func (m *mask) drop(ctx context.Context, c *cluster) error {
	return c.changeRule(ctx, m.statement("DROP"), m.Table, "("+quote(m.Column)+")")
}

// statement returns what precedes the table's name.
func (m *mask) statement(verb string) string {
	if m.Name == "" {
		return verb + " MASK ON"
	}
	return verb + " MASK " + quote(m.Name) + " ON"
}
