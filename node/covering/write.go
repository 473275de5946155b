package covering

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/assaydb/assay/ingest/extsort"
	"github.com/assaydb/assay/planner/physical"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/catalog/packed"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
)

// write makes the file of a job, and its manifest. removeUnused deletes what a failure leaves.
func (x *Indexer) write(ctx context.Context, v *view, j *job) (*file, error) {
	t := v.table
	cfg := extsort.Config{MemoryBytes: x.cfg.MemoryBytes, Dir: x.cfg.TempDir}
	req := &scan.Request{Table: t, Segments: v.inputsOf(j), InPlace: true, Uncached: true}
	for _, c := range t.Columns {
		cfg.Types, req.Columns = append(cfg.Types, c.Type), append(req.Columns, c.ID)
	}
	cfg.Types, req.Columns = append(cfg.Types, schema.TypeVarchar), append(req.Columns, schema.VirtualDeliveryID)
	req.Output = len(req.Columns)
	for _, id := range t.SortBy {
		cfg.Keys = append(cfg.Keys, t.ColumnByID(id))
	}

	sorter := extsort.New(cfg)
	defer sorter.Close()
	if err := x.read(ctx, req, sorter); err != nil {
		return nil, err
	}
	sorted, err := sorter.Sort()
	if err != nil {
		return nil, err
	}

	f := &file{
		ID: schema.NewID(), Table: t.ID, Layout: v.layout, Epoch: v.snap.Epoch(), Index: v.snap.Index(),
		Rows: j.rows, Parts: j.parts, ColumnBytes: map[uint32]int64{},
	}
	info, err := x.cfg.Store.WriteIndexFile(ctx, t, f.segment(), sorted.Next)
	if err != nil {
		return nil, err
	}
	if info.Rows != j.rows {
		return nil, errs.New(errs.Internal, "not-conserved", "BUG: an index has read %d rows of deliveries with %d",
			info.Rows, j.rows)
	}
	f.Bytes, f.Bounds = info.Bytes, packed.PruningBounds(t, info.Bounds())
	for _, c := range info.Columns {
		f.ColumnBytes[c.Column] = c.Bytes
	}
	return f, x.writeManifest(f)
}

// inputsOf returns the segments from which a scan reads exactly the rows of a job. Rows that the index has come from
// its own files, which are local and few.
func (v *view) inputsOf(j *job) (inputs []schema.Segment) {
	isWanted, added := map[schema.ID]bool{}, map[schema.ID]bool{}
	for _, p := range j.parts {
		if isWanted[p.Delivery] = true; !v.Holds(p.Delivery) {
			added[p.Delivery] = true
		}
	}
	take := func(seg *schema.Segment, wanted map[schema.ID]bool) {
		if own := physical.WithOnly(seg, func(id schema.ID) bool { return wanted[id] }); own != nil {
			inputs = append(inputs, *own)
		}
	}

	for i, f := range v.files {
		if slices.Contains(j.merged, f) {
			take(v.Files[i].Segment, isWanted)
		}
	}
	anyGroup := func(*catalog.GroupStats) bool { return true }
	for seg := range v.snap.SegmentsOfDeliveries(v.table.ID, maps.Keys(added), anyGroup) {
		take(seg, added)
	}
	return inputs
}

func (x *Indexer) read(ctx context.Context, req *scan.Request, sorter *extsort.Sorter) error {
	running, err := x.cfg.Store.Scan(ctx, req)
	if err != nil {
		return err
	}
	var copier extsort.Copier
	for reader := running.Reader(); ; {
		b, err := reader.Next(ctx)
		if b != nil {
			err = cmp.Or(ctx.Err(), sorter.Add(copier.Batch(b)))
		}
		if b == nil || err != nil {
			return errors.Join(err, running.Close())
		}
	}
}
