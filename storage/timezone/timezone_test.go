package timezone_test

import (
	"archive/zip"
	"regexp"
	"testing"
	"time"

	"github.com/assaydb/assay/storage/timezone"
)

// The offsets are those of the database's release notes.
func TestRecentChanges(t *testing.T) {
	for name, hours := range map[string]int{
		"America/Vancouver": -7, "Canada/Pacific": -7, // 2026b
		"America/Edmonton": -6, "Africa/Casablanca": 0, // 2026c
		"America/Inuvik":   -6, // 2026d
		"America/Winnipeg": -5, // 2026e
		"America/Havana":   -4, // 2026f
		"Europe/Vienna":    1,
	} {
		zone, err := timezone.Load(name)
		if err != nil {
			t.Fatal(err)
		}
		if _, offset := time.Date(2026, 12, 15, 23, 30, 0, 0, zone).Zone(); offset != hours*3600 {
			t.Errorf("%s is %d seconds from UTC in December 2026, want %d hours", name, offset, hours)
		}
	}
}

func TestEveryZoneLoads(t *testing.T) {
	archive, err := zip.OpenReader("zoneinfo.zip")
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()

	if len(archive.File) < 590 {
		t.Errorf("the archive has only %d zones; it may lack the old names, such as US/Eastern", len(archive.File))
	}
	for _, file := range archive.File {
		if zone, err := timezone.Load(file.Name); err != nil || zone.String() != file.Name {
			t.Errorf("%s loads as %v: %v", file.Name, zone, err)
		}
	}
	if !regexp.MustCompile(`^20\d\d[a-z]$`).MatchString(timezone.Version()) {
		t.Errorf("the version is %q", timezone.Version())
	}
}

func TestOtherNamesAreUnknown(t *testing.T) {
	for _, name := range []string{
		"", ".", "Local", "localtime", "posixrules", "right/UTC", "Europe", "Europe//Vienna", "../UTC", "Mars/Olympus",
	} {
		if zone, err := timezone.Load(name); err == nil {
			t.Errorf("%q loads as %v", name, zone)
		}
	}
}
