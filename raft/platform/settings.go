package platform

import (
	"cmp"
	"context"
	"encoding/json"
	"strings"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/storedjson"
)

// RecordName is that of the only record of catalog.PlatformKind.
const RecordName = "settings"

// Settings are what the stewards decide once.
type Settings struct {
	// TimeZone is that of every statement that names no other. It is empty, for UTC, until it is chosen.
	TimeZone string `json:"time_zone"`
}

// Of returns the settings.
func Of(snap *catalog.Snapshot) (s Settings, err error) {
	body, _ := snap.Records(catalog.PlatformKind).Get(RecordName)
	err = storedjson.Decode(body, &s, "the platform's time zone")
	return s, err
}

// ZoneToSave returns the zone that an endpoint or schedule is stored with. Unless it names one, a new one records the
// platform's, and one that exists keeps what it had, so that its answers never change unasked. Empty means UTC.
func ZoneToSave(snap *catalog.Snapshot, named, stored string, exists bool) (string, error) {
	if named != "" || exists {
		return cmp.Or(named, stored), nil
	}
	settings, err := Of(snap)
	return settings.TimeZone, err
}

// CheckZone accepts the empty text, and the zones that browsers know too.
func CheckZone(zone string) error {
	if _, err := expr.Location(zone); zone != "" && (err != nil || strings.EqualFold(zone, "SYSTEM")) {
		return errs.New(errs.Meaning, "bad-time-zone", "there is no time zone %.70q", zone).
			WithHint("use an IANA name such as Europe/Vienna, or +01:00")
	}
	return nil
}

// Set validates and replaces the settings.
func Set(ctx context.Context, cat tables.Catalog, s Settings) error {
	if err := CheckZone(s.TimeZone); err != nil {
		return err
	}
	record := catalog.Record{Kind: catalog.PlatformKind, Name: RecordName}
	if s != (Settings{}) {
		body, _ := json.Marshal(s) // strings always encode
		record.Body = string(body)
	}
	_, err := cat.Propose(ctx, &catalog.WriteRecords{Put: []catalog.Record{record}})
	return err
}
