package iceberg

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"strconv"

	"github.com/twmb/avro"
	"github.com/twmb/avro/ocf"
)

// Opener opens a file by the absolute path that the metadata records.
type Opener func(path string) (io.ReadCloser, error)

// Files calls fn for each data file and delete file of the snapshot. An Avro file that is cut between blocks still
// parses, so the number of files is checked against the summary at the end.
func (s *Snapshot) Files(open Opener, fn func(Entry) error) error {
	manifests, err := s.ReadManifests(open)
	if err != nil {
		return err
	}

	var data, deletes int
	for _, m := range manifests {
		entries, err := m.ReadEntries(open)
		if err != nil {
			return err
		}
		for _, e := range entries {
			switch {
			case e.Status == Deleted:
				continue
			case e.File.Content == Data:
				data++
			default:
				deletes++
			}
			if err := fn(e); err != nil {
				return err
			}
		}
	}
	return cmp.Or(s.checkTotal("total-data-files", data), s.checkTotal("total-delete-files", deletes))
}

func (s *Snapshot) checkTotal(name string, found int) error {
	if want, err := strconv.Atoi(s.Summary[name]); err == nil && found < want {
		return errDamaged("snapshot", fmt.Sprintf("%s is %d, but the manifests list %d", name, want, found))
	}
	return nil
}

// ReadManifests reads the snapshot's manifest list.
func (s *Snapshot) ReadManifests(open Opener) ([]Manifest, error) {
	if s.ManifestList != "" {
		return readRecords[Manifest](open, s.ManifestList, 0)
	}
	if s.Manifests == nil {
		return nil, errDamaged("snapshot", "it has no manifest list")
	}

	manifests := make([]Manifest, len(s.Manifests))
	for i, path := range s.Manifests {
		manifests[i] = Manifest{Path: path, SnapshotID: s.ID}
	}
	return manifests, nil
}

// ReadEntries reads the manifest, including Deleted entries, and fills in inherited IDs and sequence numbers.
func (m *Manifest) ReadEntries(open Opener) ([]Entry, error) {
	entries, err := readRecords[Entry](open, m.Path, m.Bytes)
	for i := range entries {
		e := &entries[i]
		if e.File.Path == "" {
			return nil, errDamaged("file "+m.Path, "an entry has no path")
		}
		e.SpecID, e.SnapshotID = m.SpecID, cmp.Or(e.SnapshotID, m.SnapshotID)
		if e.Status == Added {
			e.SequenceNumber = cmp.Or(e.SequenceNumber, m.SequenceNumber)
			e.FileSequenceNumber = cmp.Or(e.FileSequenceNumber, m.SequenceNumber)
		}
	}
	return entries, err
}

// readRecords reads the whole file before it decodes, so that a broken connection is not mistaken for damage.
func readRecords[T any](open Opener, path string, minBytes int64) ([]T, error) {
	r, err := open(path)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	data, err := readLimited(r)
	if err != nil {
		return nil, err
	}
	if int64(len(data)) < minBytes {
		return nil, errDamaged("file "+path, "it is truncated")
	}

	records, err := decodeRecords[T](data)
	if err != nil {
		return nil, errDamaged("file "+path, err)
	}
	return records, nil
}

// maxRecords bounds the memory for one file. Writers start a new manifest at 8 MB, far below it.
const maxRecords = 1 << 20

func decodeRecords[T any](data []byte) (records []T, err error) {
	r, err := ocf.NewReader(bytes.NewReader(data),
		ocf.WithDecodeOpts(avro.SkipUnknown()), ocf.WithSchemaOpts(avro.WithLaxNames(nil)))
	if err != nil {
		return nil, err
	}
	defer func() { _ = r.Close() }() // only releases the decompressor

	for len(records) <= maxRecords {
		var record T
		if err := r.Decode(&record); errors.Is(err, io.EOF) {
			return records, nil
		} else if err != nil {
			return nil, err
		}
		records = append(records, record)
	}
	return nil, fmt.Errorf("more than %d records", maxRecords)
}
