package lake_test

import (
	"encoding/json"
	"errors"
	"maps"
	"strings"
	"testing"

	"github.com/assaydb/assay/storage/iceberg"
)

// icebergTable returns a table with one file, as it was written in another directory.
func icebergTable(t *testing.T, id, version string, f iceberg.File) files {
	m := iceberg.NewMetadata(id, "file:/old")
	m.AddSchema([]iceberg.Field{{ID: 1, Name: "n", Type: "long"}})
	s := iceberg.Snapshot{ID: 1, ManifestList: "file:/old/metadata/list.avro"}
	m.AddSnapshot(s)

	f.Path, f.Partition = "file:/old/data/a%20b", map[string]any{}
	manifest, record, manifestErr := s.EncodeManifest(m.CurrentSchema(), []iceberg.Entry{{File: f}})
	record.Path = "file:/old/metadata/m.avro"
	list, listErr := s.EncodeManifestList([]iceberg.Manifest{record})
	metadata, err := json.Marshal(m)
	if err := errors.Join(manifestErr, listErr, err); err != nil {
		t.Fatal(err)
	}

	return files{
		"metadata/m.avro": string(manifest), "metadata/list.avro": string(list),
		"metadata/" + version + ".metadata.json": string(metadata),
	}
}

func TestIcebergRefusals(t *testing.T) {
	for want, f := range map[string]iceberg.File{
		"position deletes": {Format: "PARQUET", Content: iceberg.PositionDeletes},
		"equality deletes": {Format: "PARQUET", Content: iceberg.EqualityDeletes},
		"ORC file":         {Format: "ORC"},
	} {
		if _, err := read(t, icebergTable(t, "a", "v1", f), ""); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q: %v", want, err)
		}
	}
}

func TestRecreatedIcebergTableNeedsItsMetadataFile(t *testing.T) {
	dir := icebergTable(t, "dropped", "00007-a", iceberg.File{Format: "PARQUET"})
	maps.Copy(dir, icebergTable(t, "current", "00000-b", iceberg.File{Format: "PARQUET"}))
	if _, err := read(t, dir, ""); err == nil || !strings.Contains(err.Error(), "several tables") {
		t.Errorf("the directory: %v", err)
	}

	s, err := read(t, dir, "/metadata/00000-b.metadata.json")
	if err != nil || len(s.Files) != 1 || s.Files[0].Location != "s3://b/t/data/a%2520b" {
		t.Errorf("the file: %+v, %v", s, err)
	}
}
