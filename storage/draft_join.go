package storage

import (
	"io"
	"math"
	"math/rand/v2"
	"path/filepath"

	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

func newRevision() uint32 { return 1 + rand.Uint32N(math.MaxUint32) }

// join moves the draft's files into the delivery's directory one by one. After a crash some of them are there, which
// nothing refers to; see Leftovers.
func (d *Draft) join() error {
	d.result.Files = d.files
	dir, final := d.store.dir, ""
	for c := range d.result.Replicas() {
		final = filepath.Join(dir.deliveryDir(d.table.ID, d.id), c.Name())
		if err := dir.move(filepath.Join(d.dir, c.Name()), final); err != nil {
			return err
		}
	}
	if final != "" {
		if err := dir.syncEntry(final); err != nil { // and so those of the other files
			return err
		}
	}

	for c := range d.result.Replicas() {
		d.store.inventory.add(c.Key())
	}
	return diskError("remove", d.dir, d.store.fs.RemoveAll(d.dir))
}

// Rollup adds a rollup's file to a draft that joins. Its name is unique, and so needs no revision.
func (d *Draft) Rollup(partition []schema.Value, id schema.ID, write func(io.Writer) error) error {
	if err := d.store.cfg.Reserve.Check(0); err != nil {
		return err
	}
	ref, err := d.writeFile(schema.RollupFile(schema.PartitionTag(partition), id), write)
	d.files = append(d.files, ref)
	return d.recordErr(err)
}

// Statistics adds the next revision of a statistics file to a draft that joins, and returns its name.
func (d *Draft) Statistics(partition []schema.Value, stats *segment.StatsFile) (string, error) {
	name := schema.Revised(StatsName(partition), newRevision()) // a partition may have several
	ref, err := d.writeFile(name, func(w io.Writer) error { _, err := w.Write(stats.Append(nil)); return err })
	d.files = append(d.files, ref)
	return name, d.recordErr(err)
}
