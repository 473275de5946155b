package measure

import (
	"cmp"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/platform"
	"github.com/assaydb/assay/storage/schema"
)

// A table opts in to having its files read in the platform's zone, so that choosing one changes no existing load:
//
//	declared        days are counted in    times without a zone are read in
//	nothing         the platform's         UTC
//	PlatformZone    the platform's         the platform's
//	a zone          that                   that

// PlatformZone is the Columns.TimeZone of a table that follows the platform.
const PlatformZone = "platform"

// ZoneOf returns the zone in which a table's days are counted, or "" for UTC.
func ZoneOf(snap *catalog.Snapshot, t *schema.Table) (string, error) {
	return resolveZone(snap, t, PlatformZone)
}

// ZoneOfFiles returns the zone in which loads read the times for which nothing else names one, or "" for UTC.
func ZoneOfFiles(snap *catalog.Snapshot, t *schema.Table) (string, error) {
	return resolveZone(snap, t, "UTC")
}

// DeclaredZone returns the Columns.TimeZone of a table, even if it declares no test and value.
func DeclaredZone(snap Snapshot, t *schema.Table) (string, error) {
	_, zone, err := readDeclaration(snap, t)
	return zone, err
}

// resolveZone returns the zone that a table declares, or else the fallback.
func resolveZone(snap *catalog.Snapshot, t *schema.Table, fallback string) (string, error) {
	_, zone, err := readDeclaration(snap, t)
	if err != nil {
		return "", err
	}

	zone = cmp.Or(zone, fallback)
	if zone == PlatformZone {
		settings, err := platform.Of(snap)
		if err != nil {
			return "", err
		}
		zone = settings.TimeZone
	}
	if zone == "UTC" {
		return "", nil
	}
	return zone, nil
}
