package measure

import (
	"cmp"
	"encoding/json"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/platform"
	"github.com/assaydb/assay/storage/schema"
)

// A table declares that its files are read in the platform's zone, so that choosing one changes no existing load. If it
// has no zone when its first file comes, that load makes the declaration; see FollowPlatform.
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

// FollowPlatform returns the command that gives a table PlatformZone and keeps its roles. The table need not exist yet.
// The catalog refuses the command if the declaration has changed since snap.
func FollowPlatform(snap Snapshot, t *schema.Table) (catalog.Command, error) {
	ids, _, err := readDeclaration(snap, t)
	if err != nil {
		return nil, err
	}
	body, err := json.Marshal(ids.members(PlatformZone))
	if err != nil {
		return nil, err
	}

	old, _ := snap.Document(Kind, t.ID, "")
	doc := catalog.Document{Kind: Kind, Table: t.ID, Body: string(body)}
	return &catalog.PutDocument{Document: doc, At: time.Now().UnixMicro(), Expect: &old.Body}, nil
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
