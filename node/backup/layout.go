package backup

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// A backup is three objects under the mirror's prefix:
//
//	backups/<name>/catalog.snap   the catalog as raft/catalog saves it
//	backups/<name>/needed.ids     "ASBI", version byte 1, then the 16-byte id of each segment and delivery needed
//	backups/<name>/backup.json    the manifest, with both checksums; written last as the commit point
const (
	prefix           = "backups/"
	catalogFile      = "/catalog.snap"
	neededFile       = "/needed.ids"
	manifestFile     = "/backup.json"
	neededMagic      = "ASBI\x01"
	maxManifestBytes = 64 << 10 // at most
	format           = 1
)

// SnapshotKey returns the object key of a backup's catalog snapshot.
func SnapshotKey(name string) string { return prefix + name + catalogFile }

// Backup is a copy of the catalog.
type Backup struct {
	Name         string    `json:"name"`
	Made         time.Time `json:"made_at"`
	CatalogIndex uint64    `json:"catalog_index"`
	Epoch        uint64    `json:"epoch"`
	Bytes        int64     `json:"bytes"`
	Verified     time.Time `json:"verified_at"` // when it was read back from the object store
	Scheduled    bool      `json:"scheduled,omitempty"`
	SetAside     bool      `json:"set_aside,omitempty"` // the state that a restore replaced
}

// manifest is backup.json.
type manifest struct {
	Format int `json:"format"`
	Backup
	SHA256    schema.Digest `json:"sha256"`
	NeededSum schema.Digest `json:"needed_sha256"`
}

// nameOf makes the name of a backup: names sort by time.
func nameOf(b Backup) string {
	name := fmt.Sprintf("%s-%d", b.Made.UTC().Format("20060102T150405Z"), b.CatalogIndex)
	switch {
	case b.Scheduled:
		name += "-scheduled"
	case b.SetAside:
		name += "-set-aside"
	}
	return name
}

// nameFromKey reads the name out of a manifest's key.
func nameFromKey(key string) (string, bool) {
	name, ok := strings.CutSuffix(strings.TrimPrefix(key, prefix), manifestFile)
	return name, ok && name != "" && !strings.Contains(name, "/")
}

func parseManifest(name string, data []byte) (*manifest, error) {
	var m manifest
	err := json.Unmarshal(data, &m)
	if err == nil && (m.Format != format || m.Name != name) {
		err = fmt.Errorf("format %d, name %q", m.Format, m.Name)
	}
	if err != nil {
		return nil, errs.New(errs.Corrupt, "bad-backup", "the manifest of backup %s cannot be read: %w", name, err)
	}
	return &m, nil
}
