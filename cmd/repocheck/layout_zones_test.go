package repocheck

import (
	"strings"
	"testing"
)

// The standard library prefers the machine's zone files, with which nodes would disagree about the day of an instant.
func TestLayoutZonesComeFromTheArchive(t *testing.T) {
	for _, s := range sources(t) {
		if !s.test && strings.Contains(s.text, "time.LoadLocation(") {
			t.Errorf("%s reads the machine's time zones; call timezone.Load", s.path)
		}
	}
}
