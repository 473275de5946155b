package node_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/node/readers"
)

func TestWhoCouldRead(t *testing.T) {
	s, _ := openSite(t, nil).withStudy("(patient) PER SOURCE")
	now := func() time.Time {
		s.sql("SELECT COUNT(*) FROM assay.audit") // it writes what the log still lacks
		time.Sleep(2 * time.Millisecond)
		defer time.Sleep(2 * time.Millisecond)
		return time.Now()
	}
	expect := func(from, to time.Time, source, study, want string) {
		t.Helper()
		survey := readers.Survey{
			Snap: s.node.Catalog().Snapshot(), Run: s.node.Engine().Query, Source: source, Study: study,
		}
		found, err := survey.During(s.as("adam").ctx, from, to)
		var got []string
		for _, r := range found {
			if r.Object == "labs" && r.Through != "administrator" && r.Through != "steward" {
				got = append(got, strings.TrimSpace(fmt.Sprint(r.User, " ", r.Identifier, " ", r.Study)))
			}
		}
		if strings.Join(got, ", ") != want || err != nil {
			t.Errorf("%q %q: got %q, want %q: %v", source, study, got, want, err)
		}
	}

	s.sql("GRANT SELECT ON labs FOR OWN SOURCE TO hospital")
	before := now()
	s.sql("CREATE USER guest", "GRANT SELECT ON labs TO guest")
	s.must(s.as("stella").approve())
	s.sql("DROP USER guest", "REVOKE SELECT ON labs FROM ana")
	s.must(s.as("h1").answer("declines"))
	after := now()
	s.sql("DROP USER mo", "CREATE USER late", "GRANT SELECT ON labs TO late")
	now()

	instant := time.Millisecond
	expect(before, before.Add(instant), "", "", "ana pseudonym, h1 clear")
	expect(before, before.Add(instant), "H2", "", "ana pseudonym")
	expect(before, after, "H1", "", "ana pseudonym, dana pseudonym g, guest pseudonym, h1 clear, mo pseudonym g")
	expect(after, after.Add(instant), "H1", "", "h1 clear")
	expect(after, after.Add(instant), "", "g", "dana pseudonym g, mo pseudonym g")

	// The study has ended by then.
	far := time.Date(3000, 1, 1, 0, 0, 0, 0, time.UTC)
	expect(far, far.Add(instant), "H2", "", "late pseudonym")
}
