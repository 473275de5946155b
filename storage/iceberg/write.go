package iceberg

import (
	"bytes"
	"compress/flate"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/twmb/avro"
	"github.com/twmb/avro/ocf"
)

var (
	//go:embed manifest.avsc
	manifestSchema string
	//go:embed manifest_list.avsc
	manifestListSchema string
)

// EncodeManifest returns a manifest of unpartitioned data files, and its record for the manifest list without a Path.
func (s *Snapshot) EncodeManifest(schema *Schema, entries []Entry) ([]byte, Manifest, error) {
	m := Manifest{SnapshotID: s.ID, SequenceNumber: s.SequenceNumber, MinSequenceNumber: s.SequenceNumber}
	m.Partitions = []map[string]any{}
	for _, e := range entries {
		switch e.Status {
		case Added:
			m.AddedFiles++
			m.AddedRows += e.File.Rows
		case Existing:
			m.ExistingFiles++
			m.ExistingRows += e.File.Rows
			m.MinSequenceNumber = min(m.MinSequenceNumber, e.SequenceNumber)
		case Deleted:
			m.DeletedFiles++
			m.DeletedRows += e.File.Rows
		}
	}

	schemaJSON, err := json.Marshal(schema)
	if err != nil {
		return nil, m, err
	}
	data, err := encodeRecords(manifestSchema, entries, map[string][]byte{
		"schema":            schemaJSON,
		"schema-id":         fmt.Append(nil, schema.ID),
		"partition-spec":    []byte("[]"),
		"partition-spec-id": []byte("0"),
		"content":           []byte("data"),
	})
	m.Bytes = int64(len(data))
	return data, m, err
}

// EncodeManifestList returns the snapshot's manifest list.
func (s *Snapshot) EncodeManifestList(manifests []Manifest) ([]byte, error) {
	return encodeRecords(manifestListSchema, manifests, map[string][]byte{
		"snapshot-id":     fmt.Append(nil, s.ID),
		"sequence-number": fmt.Append(nil, s.SequenceNumber),
	})
}

func encodeRecords[T any](schemaJSON string, records []T, header map[string][]byte) ([]byte, error) {
	schema, err := avro.Parse(schemaJSON)
	if err != nil {
		return nil, err
	}

	var out bytes.Buffer
	header["format-version"] = []byte("2")
	w, err := ocf.NewWriter(&out, schema, ocf.WithMetadata(header), ocf.WithCodec(ocf.DeflateCodec(flate.BestSpeed)),
		ocf.WithSchema(schemaJSON)) // verbatim, because readers need its field IDs
	if err != nil {
		return nil, err
	}
	for i := 0; i < len(records) && err == nil; i++ {
		err = w.Encode(&records[i])
	}
	err = errors.Join(err, w.Close())
	return out.Bytes(), err
}
