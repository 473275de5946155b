package covering

import (
	"bytes"
	"cmp"
	"encoding/gob"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/storage/durable"
	"github.com/assaydb/assay/storage/schema"
)

// file describes one file of an index. It is immutable, and is stored as the manifest beside it.
type file struct {
	ID          schema.ID
	Table       uint32
	Layout      string // see layoutOf
	Epoch       uint64 // of the catalog
	Index       uint64 // of the snapshot whose rows it has
	Rows, Bytes int64
	Bounds      []schema.Bound
	Parts       []schema.Part // whole deliveries; a view says which of them are live
	ColumnBytes map[uint32]int64
}

// segment returns the file as a scan takes it, with parts of its own.
func (f *file) segment() *schema.Segment {
	return &schema.Segment{
		ID: f.ID, Delivery: f.ID, Table: f.Table, Rows: f.Rows, Bytes: f.Bytes, Bounds: f.Bounds,
		Parts: slices.Clone(f.Parts), IsIndex: true,
	}
}

const (
	manifestKind, manifestSuffix = "index", ".manifest"
	// A file with a manifest of another version is deleted, and built again.
	manifestVersion = 1
)

func (x *Indexer) manifestPath(id schema.ID) string {
	return filepath.Join(x.cfg.Store.IndexDir(), id.String()+manifestSuffix)
}

func (x *Indexer) writeManifest(f *file) error {
	var body bytes.Buffer
	if err := gob.NewEncoder(&body).Encode(f); err != nil {
		return err
	}
	return durable.Write(x.manifestPath(f.ID), manifestKind, manifestVersion, body.Bytes())
}

// readManifests returns the files of a table that an earlier run has left, newest first.
func (x *Indexer) readManifests(table uint32) (files []*file) {
	ids, _ := x.listFiles() // without them, the index is built again
	for _, id := range ids {
		version, body, err := durable.Read(x.manifestPath(id), manifestKind)
		f := &file{}
		if err == nil && version == manifestVersion && gob.NewDecoder(bytes.NewReader(body)).Decode(f) == nil &&
			f.ID == id && f.Table == table {
			files = append(files, f)
		}
	}
	slices.SortFunc(files, func(a, b *file) int {
		return cmp.Or(cmp.Compare(b.Index, a.Index), compareIDs(b.ID, a.ID))
	})
	return files
}

func compareIDs(a, b schema.ID) int { return bytes.Compare(a[:], b[:]) }

// listFiles includes those that a crash has left unfinished, or without their manifest.
func (x *Indexer) listFiles() (ids []schema.ID, _ error) {
	entries, err := os.ReadDir(x.cfg.Store.IndexDir())
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		stem, _, _ := strings.Cut(e.Name(), ".")
		if id, err := schema.ParseID(stem); err == nil {
			ids = append(ids, id)
		}
	}
	return slices.Compact(ids), err
}

// removeUnused deletes the files that no view has. Unless now is set, a file stays while a query that may have planned
// with it still runs. The caller holds x.working.
func (x *Indexer) removeUnused(now bool) error {
	ids, err := x.listFiles()
	if err != nil {
		return err
	}
	// A file that somebody has deleted may still be open, or have cached pages.
	isGone := func(f *file) bool {
		_, err := os.Stat(x.cfg.Store.SegmentPath(&schema.Segment{ID: f.ID, IsIndex: true}))
		return errors.Is(err, fs.ErrNotExist)
	}
	for table, files := range x.usedFiles() {
		if slices.ContainsFunc(files, isGone) {
			x.change(table, isGone)
		}
	}

	kept := map[schema.ID]time.Time{}
	for _, files := range x.usedFiles() {
		for _, f := range files {
			kept[f.ID] = time.Time{}
		}
	}
	for _, id := range slices.AppendSeq(slices.Clone(ids), maps.Keys(x.unusedSince)) {
		if _, isKept := kept[id]; isKept {
			continue
		}
		since := cmp.Or(x.unusedSince[id], time.Now())
		if !now && x.cfg.RunsSince(since) {
			kept[id] = since
		} else if failure := x.removeFile(id); failure != nil {
			kept[id], err = since, failure
		}
	}
	x.unusedSince = kept
	return err
}

// hasUnused reports whether a file waits for its removal. The caller holds x.working.
func (x *Indexer) hasUnused() bool {
	for _, since := range x.unusedSince {
		if !since.IsZero() {
			return true
		}
	}
	return false
}

// removeFile deletes the manifest first, so that none is left without its file.
func (x *Indexer) removeFile(id schema.ID) error {
	if err := durable.Remove(x.manifestPath(id)); err != nil {
		return err
	}
	return x.cfg.Store.RemoveIndexFile(id)
}
