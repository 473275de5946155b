package sso

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/errs"
)

// mapping derives a Person from claims.
type mapping struct {
	namePaths  []string // in order of preference
	roles      []roleRule
	attributes map[string]string // claim path by attribute
}

// roleRule gives a role to those whose claim has exactly this value.
type roleRule struct{ path, value, role string }

func parseMapping(cfg Config) (mapping, error) {
	m := mapping{namePaths: []string{"preferred_username", "email", "sub"}, attributes: map[string]string{}}
	if cfg.NameClaim != "" {
		m.namePaths = []string{cfg.NameClaim}
	}

	for _, text := range cfg.Roles {
		rule := roleRule{path: strings.TrimPrefix(cmp.Or(cfg.GroupsClaim, "groups"), "$.")}
		rule.value, rule.role = cutLast(text)
		if rest, ok := strings.CutPrefix(rule.value, "$."); ok {
			rule.path, rule.value, _ = strings.Cut(rest, "=")
		}
		if rule.path == "" || rule.value == "" || rule.role == "" {
			return m, errs.New(errs.Invalid, "bad-setting",
				"oidc-roles: %q is neither GROUP=ROLE nor $.PATH=VALUE=ROLE", text)
		}
		m.roles = append(m.roles, rule)
	}

	for _, text := range cfg.Attributes {
		path, attribute := cutLast(text)
		if path == "" || attribute == "" {
			return m, errs.New(errs.Invalid, "bad-setting", "oidc-attributes: %q is not PATH=ATTRIBUTE", text)
		}
		m.attributes[attribute] = strings.TrimPrefix(path, "$.")
	}
	return m, nil
}

// cutLast splits at the last "=", because LDAP group names such as CN=Lab,DC=example contain others.
func cutLast(text string) (before, after string) {
	i := strings.LastIndexByte(text, '=')
	if i < 0 {
		return "", ""
	}
	return strings.TrimSpace(text[:i]), strings.TrimSpace(text[i+1:])
}

// paths lists the claims from which roles and attributes follow.
func (m mapping) paths() []string {
	paths := slices.Collect(maps.Values(m.attributes))
	for _, rule := range m.roles {
		paths = append(paths, rule.path)
	}
	return paths
}

// reads reports whether a role or attribute follows from a claim or one of its members.
func (m mapping) reads(name string) bool {
	return slices.ContainsFunc(m.paths(), func(path string) bool { return strings.HasPrefix(path+".", name+".") })
}

// satisfiedBy reports whether c has every claim that the mapping needs.
func (m mapping) satisfiedBy(c claims) bool {
	paths := append(m.paths(), m.namePaths[0])
	if slices.Contains(paths, "email") && c["xms_edov"] == nil {
		paths = append(paths, "email_verified")
	}
	return !slices.ContainsFunc(paths, func(path string) bool { return c.at(path) == nil && !c.isElsewhere(path) })
}

func (m mapping) person(subject string, sent claims) (*Person, error) {
	c := sent.verified()
	p := &Person{Subject: subject, Attributes: map[string][]string{}, SecondFactor: c.reportsSecondFactor()}
	if addresses := c.at("email"); len(addresses) == 1 {
		p.Email = addresses[0]
	}
	for _, path := range m.namePaths {
		if values := c.at(path); p.Name == "" && len(values) == 1 {
			p.Name = values[0]
		}
	}
	if p.Name == "" {
		return nil, errs.New(errs.Denied, "oidc-no-name", "the user has no name: %s", sent.whyUnusable(m.namePaths[0])).
			WithHint("check oidc-name-claim and oidc-scopes")
	}

	for _, rule := range m.roles {
		if slices.Contains(c.at(rule.path), rule.value) && !slices.Contains(p.Roles, rule.role) {
			p.Roles = append(p.Roles, rule.role)
		} else if c.isElsewhere(rule.path) {
			p.Undecided = append(p.Undecided, rule.role)
		}
	}
	if len(p.Roles) == 0 && len(m.roles) > 0 {
		p.Unmatched = m.whyUnmatched(sent)
	}
	for attribute, path := range m.attributes {
		p.Attributes[attribute] = c.at(path)
	}
	return p, nil
}

func (m mapping) whyUnmatched(sent claims) string {
	var reasons []string
	for _, rule := range m.roles {
		if reason := sent.whyUnusable(rule.path); !slices.Contains(reasons, reason) {
			reasons = append(reasons, reason)
		}
	}
	return fmt.Sprintf("no rule of oidc-roles matched: %s; the provider sent the claims %s",
		strings.Join(reasons, "; "), strings.Join(slices.Sorted(maps.Keys(sent)), ", "))
}
