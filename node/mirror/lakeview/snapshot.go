package lakeview

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/iceberg"
	"github.com/assaydb/assay/storage/schema"
)

// manifestFiles bounds the cost of a change. A snapshot rewrites only the manifests that lose a file and the one that
// is not full. With 3 files per manifest, replacing b by x turns [a b c] [d e f] [g] into [d e f] [a c g] [x].
const manifestFiles = 256

// apply adds a snapshot that shows the table as of view, unless the current one does.
func (t *table) apply(ctx context.Context, view *catalog.Snapshot, c change) error {
	stored, ok := view.TableByID(t.id)
	if !ok {
		return nil // not created yet
	}

	def, err := nextShape(t.metadata, stored)
	if err != nil {
		return err
	}
	old := t.metadata.CurrentSchema()
	_, sameEpoch := catalogIndex(t.metadata.CurrentSnapshot(), view)
	altered := old == nil || !slices.Equal(old.Fields, def.fields())
	replaceAll := altered && (!sameEpoch || !def.keepsFilesOf(old)) // a restore can bring columns back
	d := t.diffDeliveries(view, c.deliveries)
	if c.full || replaceAll {
		d = t.diffTable(view, t.id, replaceAll)
	}
	if !altered && len(d.added)+len(d.removed) == 0 {
		return nil
	}

	added, err := t.storeSegments(ctx, def, d.added, c.full || replaceAll)
	if err != nil {
		return err
	}

	if altered {
		def.addTo(t.metadata)
	}
	return t.addSnapshot(ctx, t.newSnapshot(view, c.at), added, d.removed)
}

func (t *table) newSnapshot(view *catalog.Snapshot, micros int64) *iceberg.Snapshot {
	now := time.Now().UnixMilli()
	s := &iceberg.Snapshot{
		ID:             1 + rand.Int64N(1<<53-1), // exact in every JSON parser
		SequenceNumber: t.metadata.LastSequenceNumber + 1,
		Timestamp:      min(cmp.Or(micros/1000, now), now),
		SchemaID:       t.metadata.CurrentSchemaID,
		Summary: map[string]string{
			"operation": "append", epochKey: fmt.Sprint(view.Epoch()), indexKey: fmt.Sprint(view.Index()),
		},
	}
	if parent := t.metadata.CurrentSnapshot(); parent != nil {
		s.ParentID, s.Timestamp = parent.ID, max(s.Timestamp, parent.Timestamp+1)
	}
	return s
}

func (t *table) addSnapshot(
	ctx context.Context, s *iceberg.Snapshot, added []iceberg.File, removed map[schema.ID]bool,
) error {
	parent := t.metadata.CurrentSnapshot()
	altered := parent != nil && parent.SchemaID != s.SchemaID

	var live, deleted []iceberg.Entry
	err := t.eachEntry(ctx, t.detachManifests(removed, altered), func(_ string, e iceberg.Entry) {
		if id, _ := parseDataName(e.File.Path); removed[id] {
			e.Status, e.SnapshotID = iceberg.Deleted, s.ID
			e.File.LowerBounds, e.File.UpperBounds = nil, nil // values such as patient IDs must expire with their rows
			deleted = append(deleted, e)
			delete(t.files, id)
		} else {
			e.Status = iceberg.Existing
			if altered {
				completeCounts(&e.File, t.metadata.CurrentSchema().Fields)
			}
			live = append(live, e)
		}
	})
	if err != nil {
		return err
	}

	for _, f := range added {
		live = append(live, iceberg.Entry{
			Status: iceberg.Added, File: f,
			SnapshotID: s.ID, SequenceNumber: s.SequenceNumber, FileSequenceNumber: s.SequenceNumber,
		})
	}
	for entries := range slices.Chunk(live, manifestFiles) {
		m, err := t.writeManifest(ctx, s, entries)
		if err != nil {
			return err
		}
		t.manifests = append(t.manifests, m)
		for _, e := range entries {
			id, _ := parseDataName(e.File.Path)
			t.files[id] = placement{name: t.nameOf(e.File.Path), manifest: m.Path}
		}
	}
	return t.finishSnapshot(ctx, s, deleted)
}

// detachManifests removes the manifests that must be rewritten from the state, and returns them.
func (s *state) detachManifests(removed map[schema.ID]bool, all bool) (detached []iceberg.Manifest) {
	affected := map[string]bool{}
	for id := range removed {
		affected[s.files[id].manifest] = true
	}
	s.manifests = slices.DeleteFunc(s.manifests, func(m iceberg.Manifest) bool {
		detach := all || affected[m.Path] || m.AddedFiles+m.ExistingFiles < manifestFiles
		if detach {
			detached = append(detached, m)
		}
		return detach
	})
	return detached
}

// finishSnapshot writes the manifest list. Deleted entries get manifests of their own, which are all that sweep reads.
func (t *table) finishSnapshot(ctx context.Context, s *iceberg.Snapshot, deleted []iceberg.Entry) error {
	manifests := slices.Clip(t.manifests)
	for entries := range slices.Chunk(deleted, manifestFiles) {
		m, err := t.writeManifest(ctx, s, entries)
		if err != nil {
			return err
		}
		manifests = append(manifests, m)
		s.Summary["operation"] = overwrite
	}

	var rows int64
	for _, m := range manifests {
		rows += m.AddedRows + m.ExistingRows
	}
	s.Summary["total-records"], s.Summary["total-data-files"] = fmt.Sprint(rows), fmt.Sprint(len(t.files))

	data, err := s.EncodeManifestList(manifests)
	if err != nil {
		return err
	}
	name := avroName(s.SequenceNumber, data)
	s.ManifestList = t.uri(name)
	t.metadata.AddSnapshot(*s)
	return t.put(ctx, name, data)
}

func (t *table) writeManifest(ctx context.Context, s *iceberg.Snapshot, e []iceberg.Entry) (iceberg.Manifest, error) {
	data, m, err := s.EncodeManifest(t.metadata.CurrentSchema(), e)
	if err != nil {
		return m, err
	}
	name := avroName(s.SequenceNumber, data)
	m.Path = t.uri(name)
	return m, t.put(ctx, name, data)
}
