package fhir_test

import (
	"fmt"
	"testing"

	"github.com/assaydb/assay/raft/fhir"
)

func TestReferences(t *testing.T) {
	for text, want := range map[string]string{
		"Patient/17":            "Patient [ Patient/17 ]",
		"Patient/17/_history/2": "Patient [ Patient/17 2]",
		"https://a:8443/r4/Patient/17/_history/x.1": "Patient [https://a:8443/r4 Patient/17 x.1]",
		"http://a/Patient/r4/Patient/17":            "Patient [http://a/Patient/r4 Patient/17 ]",
		"Patient?identifier=urn:mrn|17":             "Patient",
		"https://a/Patient/r4/Device/17/_history/1": "Device",
		"RelatedPatient/17":                         "RelatedPatient",
		"Group/5":                                   "Group",
		"Device?identifier=7":                       "Device",
		"urn:uuid:0c3151bd":                         "",
		"Patient/":                                  "",
		"KIS/17":                                    "",
		"#p":                                        "",
	} {
		got := fhir.KindOf(text)
		if r, ok := fhir.Parse(text); ok {
			got += fmt.Sprint(" ", []string{r.Server, r.Patient, r.Version})
			if r.String() != text {
				t.Errorf("%s is written as %s", text, r)
			}
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func TestSpellingsStayOnTheirServer(t *testing.T) {
	servers := fhir.Servers{"H1": {"https://a"}, "H2": {"https://b"}}
	for _, c := range [][3]string{
		{"H1", "Patient/1", "[{H1 https://a/Patient/1}]"},
		{"H1", "https://a/Patient/1/_history/2", "[{H1 https://a/Patient/1} {H1 Patient/1}]"},
		{"H1", "https://b/Patient/1", "[]"},
		{"H3", "Patient/1/_history/2", "[{H3 Patient/1}]"},
		{"", "https://b/Patient/1", "[{H2 Patient/1}]"},
		{"H1", "P1", "[]"},
	} {
		if got := fmt.Sprint(servers.Spellings(c[0], c[1])); got != c[2] {
			t.Errorf("%s at %q: got %s, want %s", c[1], c[0], got, c[2])
		}
	}
}
