package node_test

import (
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/node/awaiting"
)

func TestWhatAwaitsEachRole(t *testing.T) {
	s, spec := openQuietSite(t, nil).withStudy("(patient) PER SOURCE")
	expect := func(want string) {
		t.Helper()
		var got []string
		survey := awaiting.NewSurvey(s.node.Catalog().Snapshot())
		for _, name := range []string{"sam", "h1", "mo", "ana"} {
			for _, item := range survey.For(s.node.NewAccessStore().Rights(s.as(name).ctx)) {
				got = append(got, name+" "+item.Kind)
			}
		}
		if text := strings.Join(got, ", "); text != want {
			t.Fatalf("got %q, want %q", text, want)
		}
	}

	expect("sam application, h1 study-asks")
	s.must(s.studies().Reject(s.as("sam").ctx, "g", 0, "too long"))
	expect("mo study-rejected")

	spec.End = time.Now().AddDate(0, 0, 10).Format(time.DateOnly)
	s.as("dana").apply(spec)
	s.must(s.as("sam").approve())
	expect("h1 study-uses, mo study-approved, mo study-ends")
	s.must(s.as("h1").answer("consents"))

	spec.EthicsApproval = "EK 1"
	s.as("dana").apply(spec)
	expect("sam application, mo study-ends")
	spec.Purpose = "something else"
	s.as("dana").apply(spec)
	expect("sam application, h1 study-asks, mo study-ends")
	s.must(s.studies().End(s.as("dana").ctx, "g"))
	expect("")
}
