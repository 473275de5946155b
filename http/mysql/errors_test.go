package mysql

import "testing"

func TestUnsupportedFeatureIsNamed(t *testing.T) {
	for _, c := range []struct{ detail, token, want string }{
		{"not supported: RAND in ON", "rand", "rand"},
		{"not supported: MATCH ... AGAINST", "name", "MATCH ... AGAINST"},
		{"not supported yet: XML", "", "XML"},
		{"no such thing here", "thing", "thing"},
	} {
		if got := unsupportedFeature(c.detail, c.token); got != c.want {
			t.Errorf("%q at %q: got %q, want %q", c.detail, c.token, got, c.want)
		}
	}
}
