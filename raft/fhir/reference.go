package fhir

import (
	"regexp"
	"strings"
)

// Reference is a literal reference to a patient, such as https://host/r4/Patient/17/_history/2.
type Reference struct {
	Server  string // https://host/r4; empty if the reference is relative
	Patient string // Patient/17
	Version string // 2; may be empty
}

const history = "/_history/"

// Parse reports false for any other text. It accepts more characters in an ID than the standard does, as servers do.
func Parse(text string) (r Reference, ok bool) {
	const kind = "Patient/"
	text, r.Version, _ = strings.Cut(text, history)
	at := strings.LastIndex(text, kind)
	if at < 0 {
		return r, false
	}

	r.Patient = text[at:]
	if at > 0 {
		if r.Server, ok = strings.CutSuffix(text[:at], "/"); !ok || !IsServer(r.Server) {
			return r, false
		}
	}
	id := r.Patient[len(kind):]
	return r, id != "" && !strings.Contains(id, "/") && !strings.Contains(r.Version, "/")
}

// IsServer reports whether a text can be the base URL of a server.
func IsServer(text string) bool {
	return strings.HasPrefix(text, "https://") || strings.HasPrefix(text, "http://")
}

// String is the inverse of Parse.
func (r Reference) String() string {
	text := r.Patient
	if r.Server != "" {
		text = r.Server + "/" + text
	}
	if r.Version != "" {
		text += history + r.Version
	}
	return text
}

// typed matches a literal or a conditional reference to any kind of resource.
var typed = regexp.MustCompile(`^(?:https?://[^?]+/)?((?:[A-Z][a-z]+)+)(?:/[^/]+(?:/_history/[^/]+)?|\?.*)$`)

// KindOf returns the type of resource that a reference names, or "" if it does not say, as urn:uuid:... does not.
func KindOf(reference string) string {
	if _, ok := Parse(reference); ok {
		return "Patient"
	}
	if m := typed.FindStringSubmatch(reference); m != nil {
		return m[1]
	}
	return ""
}
