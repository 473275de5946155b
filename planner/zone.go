package planner

import (
	"cmp"
	"strings"
	"time"

	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/platform"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// A statement runs in the zone of its request, or else of its session, or else of the platform. newExecution decides
// that once. From then on, and in every stored definition, the empty name means UTC.

// platformZone returns the name of the platform's zone. Damaged settings count as none, since they must not stop every
// statement; the cluster's status reports them.
func platformZone(snap *catalog.Snapshot) string {
	settings, _ := platform.Of(snap)
	return settings.TimeZone
}

// zoneName converts a value of time_zone to a request's zone name. SYSTEM, like no value, is the platform's zone.
func zoneName(value, ofPlatform string) string {
	switch {
	case value == "":
		return ofPlatform
	case strings.EqualFold(value, "system"):
		return cmp.Or(ofPlatform, "UTC")
	case value == "+00:00":
		return "UTC"
	}
	return value
}

// zoneSetting returns the time_zone that a session has set, or "". The session may be nil.
func zoneSetting(s *sessions.State) string {
	if s == nil {
		return ""
	}
	return s.Settings[system.TimeZone].S
}

// followsPlatform reports whether a session has named no time zone.
func followsPlatform(s *sessions.State) bool {
	return zoneSetting(s) == "" || strings.EqualFold(zoneSetting(s), "system")
}

func parseZone(zone string) (*time.Location, error) {
	loc, err := expr.Location(zone)
	if err != nil {
		return nil, errs.New(errs.Invalid, "bad-parameter", "tz=%q is not a time zone", zone).
			WithHint("use an IANA name such as Europe/Vienna, or an offset such as +01:00, with %%2B for + in a URL")
	}
	return loc, nil
}

// SessionZone returns the time zone in which a session's next statement runs.
func SessionZone(s *sessions.State, snap *catalog.Snapshot) *time.Location {
	return checkedZone(zoneName(zoneSetting(s), platformZone(snap)))
}

// chosenZone returns the time zone that a session has named, or UTC if it follows the platform.
func chosenZone(s *sessions.State) *time.Location { return checkedZone(zoneName(zoneSetting(s), "")) }

// ZoneOfLoad returns the time zone that a session names for the files of LOAD DATA, or "" to leave that to their source
// and table. Some drivers set UTC and then send their times in it, which matters once the platform has another zone.
func ZoneOfLoad(s *sessions.State, snap *catalog.Snapshot) string {
	if zone := chosenZone(s); zone != time.UTC {
		return zone.String()
	}
	if SessionZone(s, snap) == time.UTC && checkedZone(platformZone(snap)) != time.UTC {
		return "UTC"
	}
	return ""
}

// checkedZone loads a zone that was validated when it was set.
func checkedZone(name string) *time.Location {
	if zone, err := parseZone(name); err == nil {
		return zone
	}
	return time.UTC
}

// addZoneSettings makes the variables name the zones in force. Drivers read them to interpret the times they get.
func addZoneSettings(settings map[string]schema.Value, req *Request) {
	if req.systemZone != "" {
		settings[system.SystemTimeZone] = schema.TextValue(req.systemZone)
	}
	if req.Zone != "" && req.Zone != zoneName(settings[system.TimeZone].S, "") {
		settings[system.TimeZone] = schema.TextValue(req.Zone)
	}
}
