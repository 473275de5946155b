package node_test

import (
	"fmt"
	"strings"
	"testing"
)

func TestConfinedStudiesWarnOfTheirMembers(t *testing.T) {
	s, spec := openQuietSite(t, nil).withTwoStudies()
	s.warnsOf("study-networks", map[string]bool{"ALTER ROLE study_a WITH NETWORKS ('10.1.0.0/16')": false})
	s.expect("ALTER ROLE study_b WITH NETWORKS ('10.2.0.0/16')", "", "dana can read study_a from outside its networks")
	s.warnsOf("study-networks", map[string]bool{"GRANT auditor TO otto": false}) // it is said once
	s.expect("ALTER USER mo WITH NETWORKS ('10.0.0.0/8')", "", "mo can read study_a from outside")

	second := spec
	second.Hospitals, second.Members = []string{"H2"}, []string{"dana", "h1"}
	s.as("dana").putStudy("b", second)
	review, err := s.studies().Review(s.as("sam").ctx, "b")
	s.must(err)
	got := fmt.Sprint(review.Warnings)
	if len(review.Warnings) != 2 || !strings.Contains(got, "dana can read study_b") ||
		!strings.Contains(got, "h1 delivers files") {
		t.Errorf("the review warns %s", got)
	}
}
