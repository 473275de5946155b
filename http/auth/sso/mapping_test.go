package sso

import (
	"encoding/json"
	"testing"
)

func TestRoleRules(t *testing.T) {
	var c claims
	if err := json.Unmarshal([]byte(`{
		"sub": "1", "email": "ada@example.org", "groups": ["/lab/staff", "CN=A B,DC=x"], "none": null,
		"realm_access": {"roles": ["reader"]}, "https://example.org/app": {"team.name": "red"},
		"urn:zitadel:iam:org:project:roles": {"viewer": {"1": "org"}}, "flags": {"admin": false, "on": true},
		"id": 9007199254740993
	}`), &c); err != nil {
		t.Fatal(err)
	}

	for rule, want := range map[string]bool{
		"/lab/staff": true, "/lab": false, "/LAB/staff": false, "CN=A B,DC=x": true, "reader": false,
		"$.realm_access.roles=reader": true, "$.roles=reader": false, "$.none=null": false,
		"$.https://example.org/app.team.name=red": true, "$.urn:zitadel:iam:org:project:roles=viewer": true,
		"$.flags=admin": false, "$.flags.on=true": true, "$.id=9007199254740993": true, "$.id=9007199254740992": false,
	} {
		m, err := parseMapping(Config{Roles: []string{rule + "=analyst"}})
		if err != nil {
			t.Fatal(err)
		}
		if p, err := m.person("1", c); err != nil || p.Name != "ada@example.org" || (len(p.Roles) == 1) != want {
			t.Errorf("%s: %+v, %v", rule, p, err)
		}
	}

	for _, rule := range []string{"analyst", "=analyst", "group=", "$.path=analyst", "$.=value=analyst"} {
		if _, err := New(Config{Roles: []string{rule}}); err == nil {
			t.Errorf("%q was accepted", rule)
		}
	}
}
