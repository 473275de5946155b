package sso

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/errs"
)

// claims is a JSON object. Values stay encoded so that large numbers keep their digits.
type claims map[string]json.RawMessage

// at returns the values at a dotted path such as realm_access.roles. Names may contain dots themselves, as in
// https://example.org/groups, so every split is tried.
func (c claims) at(path string) []string {
	if raw, ok := c[path]; ok {
		return valuesOf(raw)
	}
	for i := range len(path) {
		var inner claims
		if path[i] != '.' || json.Unmarshal(c[path[:i]], &inner) != nil {
			continue
		}
		if values := inner.at(path[i+1:]); values != nil {
			return values
		}
	}
	return nil
}

// valuesOf returns a scalar, the elements of an array, or the keys of an object, which is how Zitadel lists roles.
func valuesOf(raw json.RawMessage) []string {
	var (
		text   string
		array  []json.RawMessage
		object claims
	)
	switch {
	case string(raw) == "null":
		return nil
	case json.Unmarshal(raw, &text) == nil:
		return []string{text}
	case json.Unmarshal(raw, &object) == nil:
		maps.DeleteFunc(object, func(_ string, v json.RawMessage) bool { return string(v) == "false" })
		return slices.Sorted(maps.Keys(object))
	case json.Unmarshal(raw, &array) == nil:
		values := []string{}
		for _, element := range array {
			values = append(values, valuesOf(element)...)
		}
		return values
	}
	return []string{string(raw)}
}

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

// satisfiedBy reports whether c has every claim that the mapping reads.
func (m mapping) satisfiedBy(c claims) bool {
	paths := append(slices.Collect(maps.Values(m.attributes)), m.namePaths[0])
	for _, rule := range m.roles {
		paths = append(paths, rule.path)
	}
	return !slices.ContainsFunc(paths, func(path string) bool { return c.at(path) == nil })
}

func (m mapping) person(subject string, c claims) (*Person, error) {
	p := &Person{Subject: subject, Attributes: map[string][]string{}}
	for _, path := range m.namePaths {
		if values := c.at(path); p.Name == "" && len(values) == 1 {
			p.Name = values[0]
		}
	}
	if p.Name == "" {
		return nil, errs.New(errs.Denied, "oidc-no-name", "the identity provider sent no claim %q", m.namePaths[0]).
			WithHint("check oidc-name-claim and oidc-scopes")
	}

	for _, rule := range m.roles {
		if slices.Contains(c.at(rule.path), rule.value) && !slices.Contains(p.Roles, rule.role) {
			p.Roles = append(p.Roles, rule.role)
		}
	}
	for attribute, path := range m.attributes {
		p.Attributes[attribute] = c.at(path)
	}
	return p, nil
}
