package storage

import (
	"cmp"
	"encoding/binary"
	"errors"
	"io"
	"io/fs"
	"slices"
	"strings"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
	"github.com/assaydb/assay/storage/subject"
)

// The rows that opt-outs hide in a segment are saved in one file:
//
//	marks (see package segment), XXH3:8
//
// It is neither synced nor renamed into place. The checksum rejects whatever a crash, a full disk or a concurrent
// writer leaves, and its seed rejects the file of any other segment. The scan then tests the patients again.

var _ scan.HiddenRowsSaver = (*Store)(nil)

const (
	hiddenRowsSumBytes = 8
	// minRowsToSaveHidden is the size below which testing a segment's patients costs no more than a file does.
	minRowsToSaveHidden = 1024
)

// savesHiddenRows excludes attached files, whose contents may change under the same ID, and the files of an index,
// which each opt-out concerns.
func savesHiddenRows(seg *schema.Segment) bool {
	return seg.Location == "" && !seg.IsIndex && seg.Rows >= minRowsToSaveHidden
}

func (d *dataDir) hiddenRowsPath(delivery, id schema.ID) string {
	return d.path(cacheDir, hiddenRowsDir, delivery.String()+"_"+id.String())
}

func hiddenRowsSum(seg *schema.Segment, marks []byte) uint64 {
	seed := xxh3.HashSeed(slices.Concat(seg.ID[:], seg.SHA256[:]), segment.SavedMarksVersion)
	return xxh3.HashSeed(marks, seed)
}

// LoadHiddenRows implements scan.HiddenRowsSaver.
func (s *Store) LoadHiddenRows(seg *schema.Segment) []byte {
	if !savesHiddenRows(seg) {
		return nil
	}
	f, err := s.fs.Open(s.dir.hiddenRowsPath(seg.Delivery, seg.ID))
	if err != nil {
		return nil
	}
	defer f.Close()

	const maxBytesPerRow = 16 // far more than all sets of marks take if every row is hidden
	data, err := io.ReadAll(io.LimitReader(f, maxBytesPerRow*seg.Rows))
	end := len(data) - hiddenRowsSumBytes
	if err != nil || end < 0 || binary.LittleEndian.Uint64(data[end:]) != hiddenRowsSum(seg, data[:end]) {
		return nil
	}
	return data[:end]
}

// SaveHiddenRows implements scan.HiddenRowsSaver. A failure does not concern the query.
func (s *Store) SaveHiddenRows(seg *schema.Segment, marks []byte) {
	if !savesHiddenRows(seg) || s.cfg.Reserve.Check(int64(len(marks))) != nil {
		return
	}
	data := binary.LittleEndian.AppendUint64(marks, hiddenRowsSum(seg, marks))
	if err := s.writeHiddenRows(seg, data); err != nil {
		s.log.Debug("the hidden rows of a segment were not saved", "segment", seg.ID.String(), "error", err)
	}
}

// Unsourced implements scan.HiddenRowsSaver.
func (s *Store) Unsourced(set subject.Set) (_ []subject.Token, complete bool) {
	return s.unsourced.Tokens(set)
}

// ForgetHiddenRows deletes the saved hidden rows of all segments. They are filed under a checksum of the opt-outs, with
// which somebody who knows the other entries could confirm a guess of an erased one.
func (s *Store) ForgetHiddenRows() error {
	s.unsourced.Clear()
	none := func(schema.ID) map[schema.ID]bool { return nil }
	return diskError("clear", s.dir.path(cacheDir), s.retainHiddenRows(none))
}

func (s *Store) writeHiddenRows(seg *schema.Segment, data []byte) error {
	name := s.dir.hiddenRowsPath(seg.Delivery, seg.ID)
	s.removeHiddenRows(seg.Delivery, seg.ID)
	f, err := s.fs.Create(name)
	if errors.Is(err, fs.ErrNotExist) && s.fs.MkdirAll(s.dir.path(cacheDir, hiddenRowsDir)) == nil {
		f, err = s.fs.Create(name)
	}
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	return cmp.Or(err, f.Close())
}

func (s *Store) removeHiddenRows(delivery, id schema.ID) {
	_ = s.fs.Remove(s.dir.hiddenRowsPath(delivery, id)) // retainHiddenRows tries again, and reports it
}

// retainHiddenRows removes the files of all segments but those that known returns for their delivery. It finds those of
// cold segments, and those that a running scan has saved after their segment was removed.
func (s *Store) retainHiddenRows(known func(delivery schema.ID) map[schema.ID]bool) error {
	dir := s.dir.path(cacheDir, hiddenRowsDir)
	entries, err := s.fs.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}

	var latest schema.ID // the entries are sorted, and so grouped by delivery
	var segments map[schema.ID]bool
	for _, e := range entries {
		first, second, _ := strings.Cut(e.Name(), "_")
		delivery, _ := schema.ParseID(first) // nobody knows a bad ID
		id, _ := schema.ParseID(second)
		if delivery != latest {
			latest, segments = delivery, known(delivery)
		}
		if !segments[id] {
			err = cmp.Or(err, s.fs.RemoveAll(s.dir.path(cacheDir, hiddenRowsDir, e.Name())))
		}
	}
	return cmp.Or(err, s.fs.SyncDir(dir))
}
