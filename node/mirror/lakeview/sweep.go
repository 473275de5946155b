package lakeview

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/iceberg"
	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/schema"
)

// overwrite is the operation of a snapshot that removes files.
const overwrite = "overwrite"

// Loading ten years at once would otherwise leave a hundred times more metadata than rows until retention ends.
const (
	maxSnapshots   = 1000
	minSnapshotAge = 10 * time.Minute // for running readers
)

// expire drops the snapshots that were superseded before the retention period, whose rows the catalog has purged, that
// precede an erasure, or that exceed maxSnapshots. freed reports whether that may have released data files.
func (t *table) expire(view *catalog.Snapshot) (expired, freed bool) {
	m := t.metadata
	cutoff := t.cfg.Now().UnixMilli() - view.Retention()/1000
	oldest := 0
	for i := 1; i < len(m.Snapshots); i++ {
		index, sameEpoch := catalogIndex(&m.Snapshots[i], view)
		if m.Snapshots[i].Timestamp <= cutoff || sameEpoch && index <= view.Horizon() {
			oldest = i
		} else if sameEpoch {
			break
		}
	}

	for erased := view.PatchedAt(t.id); erased > 0 && oldest+1 < len(m.Snapshots); oldest++ {
		if index, sameEpoch := catalogIndex(&m.Snapshots[oldest], view); sameEpoch && index >= erased {
			break
		}
	}

	if surplus := len(m.Snapshots) - maxSnapshots; surplus > maxSnapshots/10 { // in steps, since each needs a sweep
		settled := time.Now().Add(-minSnapshotAge).UnixMilli()
		for oldest < surplus && m.Snapshots[oldest+1].Timestamp <= settled {
			oldest++
		}
	}

	for _, s := range m.Snapshots[1 : oldest+1] {
		freed = freed || s.Summary["operation"] == overwrite
		delete(t.removed, s.ID)
	}
	m.Snapshots, m.SnapshotLog = m.Snapshots[oldest:], m.SnapshotLog[oldest:]
	return oldest > 0, freed
}

// sweep deletes the files that no snapshot needs, and copies missing segments again.
func (t *table) sweep(ctx context.Context, view *catalog.Snapshot) error {
	needed, err := t.neededFiles(ctx)
	if isDamage(err) {
		t.damaged = append(t.damaged, metadataName(t.version))
	}
	if err != nil {
		return err
	}
	files, err := t.list(ctx)
	if err != nil || newestVersion(files) != t.version {
		t.state = nil // unless the listing failed, another node has committed
		return err
	}

	var garbage []string
	expiredVersion := newestExpiredVersion(files, time.Duration(view.Retention())*time.Microsecond)
	for name := range files {
		if !needed[name] && t.isObsolete(name, expiredVersion) {
			garbage = append(garbage, name)
		}
		delete(needed, name)
	}
	if err := t.delete(ctx, garbage...); err != nil || len(needed) == 0 {
		return err
	}

	for s := range view.AllSegments() {
		if s.Table == t.id && needed[copyName(s.ID)] {
			if err := t.copySegment(ctx, s); err != nil && !isDamage(err) {
				return err
			}
		}
	}
	return nil
}

// sweepMetadata is sweep without the data files, whose number grows with the table.
func (t *table) sweepMetadata(ctx context.Context, view *catalog.Snapshot) error {
	manifests, err := t.metadata.Snapshots[0].ReadManifests(t.opener(ctx))
	if err != nil {
		return err
	}
	files, err := t.listUnder(ctx, metadataDir)
	if err != nil || newestVersion(files) != t.version {
		t.state = nil
		return err
	}

	expiredVersion := newestExpiredVersion(files, time.Duration(view.Retention())*time.Microsecond)
	for _, m := range manifests {
		delete(files, t.nameOf(m.Path))
	}
	maps.DeleteFunc(files, func(name string, _ object.Info) bool { return !t.isObsolete(name, expiredVersion) })
	return t.delete(ctx, slices.Collect(maps.Keys(files))...)
}

// erasePurged deletes the data files of segments that the catalog has purged. It stands in for sweep while a lost
// segment keeps the table from advancing: deleted rows must not outlive retention, even if that breaks stale snapshots.
func (t *table) erasePurged(ctx context.Context) error {
	files, err := t.list(ctx)
	if err != nil {
		return err
	}

	purged := map[schema.ID][]string{}
	for name := range files {
		if id, _ := parseDataName(name); !id.IsZero() {
			purged[id] = append(purged[id], name)
		}
	}
	for s := range t.cfg.Catalog.Snapshot().AllSegments() {
		delete(purged, s.ID)
	}
	return t.delete(ctx, slices.Concat(slices.Collect(maps.Values(purged))...)...)
}

// isObsolete reports whether a file that neededFiles omits can be deleted.
func (s *state) isObsolete(name string, expiredVersion int64) bool {
	if version, ok := iceberg.MetadataVersion(name); ok {
		return version <= expiredVersion
	}
	if sequence, ok := avroSequence(name); ok {
		return sequence < s.metadata.Snapshots[0].SequenceNumber
	}
	id, _ := parseDataName(name)
	return !id.IsZero()
}

// neededFiles returns the manifests of the oldest snapshot and the data files of all. A data file of any snapshot is
// either still current or was removed by a later one.
func (t *table) neededFiles(ctx context.Context) (map[string]bool, error) {
	manifests, err := t.metadata.Snapshots[0].ReadManifests(t.opener(ctx))
	if err != nil {
		return nil, err
	}
	needed := map[string]bool{}
	for _, m := range manifests {
		needed[t.nameOf(m.Path)] = true
	}
	for _, p := range t.files {
		needed[p.name] = true
	}

	later := t.metadata.Snapshots[1:]
	removed := make([][]string, len(later))
	err = t.parallel(ctx, len(later), func(ctx context.Context, i int) (err error) {
		removed[i], err = t.removedBy(ctx, &later[i])
		return err
	})
	for i, names := range removed {
		if names != nil {
			t.removed[later[i].ID] = names
		}
		for _, name := range names {
			needed[name] = true
		}
	}
	return needed, err
}

func (t *table) removedBy(ctx context.Context, s *iceberg.Snapshot) ([]string, error) {
	names, cached := t.removed[s.ID]
	if cached || s.Summary["operation"] != overwrite {
		return names, nil
	}
	manifests, err := s.ReadManifests(t.opener(ctx))
	if err != nil {
		return nil, err
	}

	manifests = slices.DeleteFunc(manifests, func(m iceberg.Manifest) bool { return m.DeletedFiles == 0 })
	err = t.eachEntry(ctx, manifests, func(_ string, e iceberg.Entry) { names = append(names, t.nameOf(e.File.Path)) })
	if err != nil {
		return nil, err
	}
	return names, nil
}

// deleteDropped starts to delete the files of tables that no longer exist or are no longer published.
func (p *publisher) deleteDropped(ctx context.Context) error {
	if p.hasStrays {
		if err := p.findStrays(ctx); err != nil {
			return err
		}
	}
	for _, prefix := range p.dropped {
		if p.lanes[prefix] != nil || time.Now().Before(p.dropRetry) {
			continue
		}
		p.lanes.start(ctx, prefix, directory{cfg: p.cfg, prefix: prefix}.deleteTable, func(err error) {
			if p.dropErr = err; err != nil {
				p.dropRetry = time.Now().Add(p.cfg.MinBackoff)
				return
			}
			p.dropped = slices.DeleteFunc(p.dropped, func(other string) bool { return other == prefix })
		})
	}
	p.lanes.collect(lanePatience)
	return nil
}

// storedTables returns the prefixes of the view's tables. It recognizes them by the names of their manifests, because
// the store may hold other writers' tables too.
func storedTables(ctx context.Context, s object.Store) (map[string]bool, error) {
	prefixes := map[string]bool{}
	return prefixes, object.Each(ctx, s, rootPrefix, func(i object.Info) error {
		dir, name, _ := strings.Cut(strings.TrimPrefix(i.Key, rootPrefix), "/")
		if _, ok := avroSequence(name); ok {
			prefixes[rootPrefix+dir+"/"] = true
		}
		return nil
	})
}

// Exists reports whether a store has any table of a view.
func Exists(ctx context.Context, s object.Store) (bool, error) {
	tables, err := storedTables(ctx, s)
	return len(tables) > 0, err
}

// findStrays finds the tables that were dropped before Run started.
func (p *publisher) findStrays(ctx context.Context) error {
	strays, err := storedTables(ctx, p.cfg.Objects)
	if err != nil {
		return err
	}

	for _, t := range p.tables {
		delete(strays, t.prefix)
	}
	p.dropped, p.hasStrays = slices.AppendSeq(p.dropped, maps.Keys(strays)), false
	return nil
}

// deleteTable deletes the data first, so that no reader falls back to an older version, and the manifests last, so that
// findStrays resumes after a crash.
func (d directory) deleteTable(ctx context.Context) error {
	files, err := d.list(ctx)
	var data, versions, manifests []string
	for name := range files {
		if _, ok := avroSequence(name); ok {
			manifests = append(manifests, name)
		} else if strings.HasPrefix(name, dataDir) {
			data = append(data, name)
		} else {
			versions = append(versions, name)
		}
	}

	for _, names := range [][]string{data, versions, manifests} {
		if err == nil {
			err = d.delete(ctx, names...)
		}
	}
	return err
}
