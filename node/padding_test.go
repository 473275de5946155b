package node_test

import (
	"fmt"
	"strings"
	"testing"
)

func TestLostLeadingZerosAreFound(t *testing.T) {
	s := openQuietSite(t, nil)
	s.sql("CREATE TABLE stays (patient TEXT, days INT) SUBJECT (patient) PER SOURCE")
	for next, lost := range map[string]bool{"4400": true, "004402": false, "104400": false, "P7": false} {
		s.deliver("stays", "H"+next, "2025-01", "patient,days\n004400,1\n")
		r := s.deliver("stays", "H"+next, "2025-02", "patient,days\n"+next+",1\n")
		if strings.Contains(fmt.Sprint(r.Warnings), "lost leading zeros") != lost {
			t.Errorf("%s: %q", next, r.Warnings)
		}
	}
}
