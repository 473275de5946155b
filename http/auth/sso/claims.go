package sso

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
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

// is reports whether a claim has just this value.
func (c claims) is(path, value string) bool { return slices.Equal(c.at(path), []string{value}) }

// verified returns the claims without the addresses that are marked as unverified, which anybody can have typed in.
// Providers often repeat an address as the user name. xms_edov is Entra ID's mark.
func (c claims) verified() claims {
	out := maps.Clone(c)
	marks := map[string]string{"email_verified": "email", "xms_edov": "email", "phone_number_verified": "phone_number"}
	for mark, address := range marks {
		if said := strings.ToLower(strings.Join(c.at(mark), "")); said != "false" && said != "0" {
			continue
		}
		delete(out, address)
		if slices.EqualFunc(c.at("preferred_username"), c.at(address), strings.EqualFold) {
			delete(out, "preferred_username")
		}
	}
	return out
}

// reportsSecondFactor reads the methods of RFC 8176. Some providers say mfa, and others only list the factors, which
// must then be of two kinds: something known, something owned, or a trait of the body.
func (c claims) reportsSecondFactor() bool {
	reported := func(method string) bool { return slices.Contains(c.at("amr"), method) }
	kinds := 0
	for _, methods := range []string{"pwd pin", "otp totp sms tel hwk swk sc", "fpt face iris retina vbm"} {
		if slices.ContainsFunc(strings.Fields(methods), reported) {
			kinds++
		}
	}
	return reported("mfa") || kinds >= 2
}

// isElsewhere reports whether the provider has only said where a claim can be fetched, as Entra ID does for more than
// 200 groups.
func (c claims) isElsewhere(path string) bool {
	return c.at(path) == nil &&
		(slices.Contains(c.at("_claim_names"), path) || path == "groups" && c.is("hasgroups", "true"))
}

// whyUnusable explains why a claim gave no role or name.
func (c claims) whyUnusable(path string) string {
	switch {
	case c.isElsewhere(path):
		return fmt.Sprintf("the claim %s was too large for the token", path)
	case c.at(path) == nil && (strings.HasPrefix(path, "realm_access.") || strings.HasPrefix(path, "resource_access.")):
		return fmt.Sprintf("there is no claim %s (in Keycloak, turn on Add to ID token for its mapper)", path)
	case c.at(path) == nil:
		return "there is no claim " + path
	case c.verified().at(path) == nil:
		return fmt.Sprintf("the claim %s is an unverified address", path)
	}
	return fmt.Sprintf("no value of the claim %s fits", path)
}
