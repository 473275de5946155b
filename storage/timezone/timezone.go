package timezone

import (
	"archive/zip"
	_ "embed"
	"fmt"
	"io/fs"
	"strings"
	"sync"
	"time"
)

var (
	//go:embed zoneinfo.zip
	archive string

	//go:embed version.txt
	version string
)

var files = sync.OnceValue(func() fs.FS {
	r, err := zip.NewReader(strings.NewReader(archive), int64(len(archive)))
	if err != nil {
		panic("BUG: the archive of time zones: " + err.Error())
	}
	return r
})

// loaded spares parsing a zone for each statement, and for each segment that is pruned by CONVERT_TZ.
var loaded sync.Map

// Version returns the release of the database, such as 2026f.
func Version() string { return strings.TrimSpace(version) }

// Load returns the zone with an IANA name, such as Europe/Vienna. Case matters.
func Load(name string) (*time.Location, error) {
	if zone, ok := loaded.Load(name); ok {
		return zone.(*time.Location), nil
	}

	data, err := fs.ReadFile(files(), name)
	if err != nil {
		return nil, fmt.Errorf("unknown time zone %s", name)
	}
	zone, err := time.LoadLocationFromTZData(name, data)
	if err != nil {
		return nil, fmt.Errorf("read time zone %s: %w", name, err)
	}
	loaded.Store(name, zone)
	return zone, nil
}
