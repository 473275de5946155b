package permit

import (
	"net/url"
	"path"
	"path/filepath"
	"strings"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
)

// Hides reports whether a table exists although the caller must not see it, or would be in such a database.
func (c Caller) Hides(table string) bool {
	t, exists := c.snap.Table(table)
	return exists && !c.SeesTable(t) || c.Excludes(table)
}

// ImportFrom checks the location of an attachment or inbox. Under another name, the files of a table would be free of
// its rules. stores are the places of the loaded tables.
func (c Caller) ImportFrom(location string, stores []string) error {
	for _, t := range c.snap.Tables() {
		places := stores
		if t.IsAttached() {
			places = []string{t.Attached.Location}
		}
		for _, place := range places {
			if err := c.ImportBeside(location, t.Name, place); err != nil {
				return err
			}
		}
	}
	return nil
}

// ImportBeside refuses a location that overlaps the place of a table's files, if that table is kept from the caller.
func (c Caller) ImportBeside(location, table, place string) error {
	t, exists := c.snap.Table(table)
	open := !exists || c.Whole(t) == nil || t.Database == "" && !c.Policy().Protects(t)
	if open && !c.Excludes(table) || c.Can(access.Administer) == nil {
		return nil
	}
	if a, b := directoryOf(location), directoryOf(place); !strings.HasPrefix(a, b) && !strings.HasPrefix(b, a) {
		return nil
	}
	return errs.New(errs.Denied, "location-denied", "this location holds the files of a table that you may not read").
		WithHint("name another location, or ask an administrator")
}

// directoryOf gives all spellings of a path or URL one form, which ends with a slash.
func directoryOf(location string) string {
	var bucket string
	if u, err := url.Parse(location); err == nil && u.Scheme != "" {
		location = u.Path
		if u.Scheme != "file" {
			bucket = strings.ToLower(u.Host)
		}
	} else if absolute, err := filepath.Abs(location); err == nil {
		location = filepath.ToSlash(absolute)
	}
	return bucket + strings.TrimSuffix(path.Clean("/"+location), "/") + "/"
}
