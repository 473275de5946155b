package measure

import (
	"cmp"
	"encoding/json"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/platform"
)

// A table opts in to having its files read in the platform's zone, so that choosing one changes no existing load:
//
//	declared        days are counted in    times without a zone are read in
//	nothing         the platform's         UTC
//	PlatformZone    the platform's         the platform's
//	a zone          that                   that

// PlatformZone is the Columns.TimeZone of a table that follows the platform.
const PlatformZone = "platform"

// declaredZone holds even if the table has lost its test or value.
func declaredZone(snap Snapshot, table uint32) (zone string) {
	_ = json.Unmarshal(storedMembers(snap, table)[ZoneMember], &zone) // most have none
	return zone
}

// ZoneOf returns the zone in which a table's days are counted, or "" for UTC.
func ZoneOf(snap *catalog.Snapshot, table uint32) string {
	return resolveZone(snap, cmp.Or(declaredZone(snap, table), PlatformZone))
}

// ZoneOfFiles returns the zone in which loads read the times for which nothing else names one, or "" for UTC.
func ZoneOfFiles(snap *catalog.Snapshot, table uint32) string {
	return resolveZone(snap, declaredZone(snap, table))
}

func resolveZone(snap *catalog.Snapshot, zone string) string {
	if zone == PlatformZone {
		zone = platform.Of(snap).TimeZone
	}
	if zone == "UTC" {
		return ""
	}
	return zone
}
