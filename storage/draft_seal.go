package storage

import (
	"context"
	"io"
	"path/filepath"

	"github.com/assaydb/assay/storage/failpoint"
	"github.com/assaydb/assay/storage/schema"
)

// finish waits until every file is durable and every segment has been read back.
func (d *Draft) finish(ctx context.Context) error {
	stop := context.AfterFunc(ctx, d.syncs.cancel)
	defer stop()
	if err := d.syncs.wait(); err != nil {
		return err
	}

	if d.writer != nil {
		d.writer.Recycle()
		d.writer = nil
	}
	for _, p := range d.partitions {
		if len(p.segments) > 0 {
			d.files = append(d.files, p.stats)
		}
	}
	d.result = d.summary()
	return nil
}

func (d *Draft) summary() *Sealed {
	r := &Sealed{
		Delivery: d.id, Table: d.table.ID, ColumnBytes: map[uint32]int64{},
		Hashes: make([]schema.ColumnHash, len(d.table.Columns)), Nulls: make([]int64, len(d.table.Columns)),
	}
	for _, p := range d.partitions {
		for _, seg := range p.segments {
			r.addSegment(d, p, seg)
		}
	}
	return r
}

func (r *Sealed) addSegment(d *Draft, p *draftPartition, seg *draftSegment) {
	r.Segments = append(r.Segments, schema.Segment{
		ID: seg.id, Table: d.table.ID, Delivery: d.id, Partition: p.values, Revision: d.revision,
		Rows: seg.info.Rows, Bytes: seg.info.Bytes, SHA256: seg.info.SHA256, Bounds: seg.info.Bounds(),
		Parts: seg.partsOr(schema.Part{
			Delivery: d.id,
			Source:   d.opts.Source,
			Period:   d.opts.Period,
			Rows:     seg.info.Rows,
			Live:     true,
		}),
	})
	seg.addTo(r)
}

// writeFile writes and syncs a side file in the draft's directory.
func (d *Draft) writeFile(name string, write func(io.Writer) error) (FileRef, error) {
	if err := checkFileName(name); err != nil {
		return FileRef{}, err
	}

	out, err := d.createFile(filepath.Join(d.dir, name))
	if err != nil {
		return FileRef{}, err
	}
	if err := write(out); err != nil {
		out.abandon()
		return FileRef{}, diskError("write", out.name, err)
	}
	if err := out.finish(); err != nil {
		return FileRef{}, err
	}
	return FileRef{Name: name, Bytes: out.n, SHA256: out.digest()}, nil
}

// publish renames the draft's directory to its final path. To survive a power cut, changes become durable in this
// order: file contents (already synced), the draft's directory entries, the table's directory, and the rename in both
// parents.
func (d *Draft) publish() error {
	s := d.store
	table := s.dir.tableDir(d.table.ID)
	if err := s.dir.syncDir(d.dir); err != nil {
		return err
	}

	failpoint.Hit("draft/folder-synced")
	if err := s.fs.MkdirAll(table); err != nil {
		return diskError("create directory", table, err)
	}

	failpoint.Hit("draft/target-made")
	if err := s.dir.syncEntryOnce(table); err != nil {
		return err
	}

	failpoint.Hit("draft/target-synced")
	final := s.dir.deliveryDir(d.table.ID, d.id)
	if err := s.fs.Rename(d.dir, final); err != nil {
		return diskError("move draft to", final, err)
	}

	failpoint.Hit("draft/moved")
	d.state = sealed // from here on nothing is deleted: a failure below leaves the outcome unknown
	d.result.Files = d.files
	for c := range d.result.Replicas() {
		s.inventory.add(c.Key())
	}

	s.unregisterDraft(d.id)
	for _, dir := range []string{table, s.dir.path(draftsDir)} {
		if err := s.dir.syncDir(dir); err != nil {
			return err
		}
		failpoint.Hit("draft/table-synced")
	}
	failpoint.Hit("draft/sealed")
	return nil
}
