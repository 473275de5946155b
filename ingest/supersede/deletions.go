package supersede

import (
	"context"
	"slices"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/schema"
)

// Outlasted lists the files that leave, and whose tombstones must be kept with WriteTombstones.
func (c *Comparison) Outlasted() (files []*catalog.Delivery) {
	for _, in := range c.inputs {
		if in.outlasts && in.shelf == schema.Deleted {
			files = append(files, in.delivery)
		}
	}
	return slices.Compact(files)
}

// WriteTombstones passes a file's tombstones through track, and into a draft. Those of updates are among them, since a
// repeat of a deleted row has the cells that were sent.
func (c *Comparison) WriteTombstones(
	ctx context.Context, file *catalog.Delivery, draft *storage.Draft, track func(storage.Stream) storage.Stream,
) error {
	var inputs []*input
	for _, in := range c.inputs {
		if in.outlasts && in.delivery == file {
			inputs = append(inputs, in.asStaying())
		}
	}

	w := c.newMover()
	defer w.close()
	if _, err := w.currentRows(inputs...)(ctx); err != nil { // there are none, so this shelves all
		return err
	}
	return w.shelver.write(ctx, draft, track)
}

func (in *input) asStaying() *input {
	kept := *in
	kept.role = staying
	return &kept
}

// applyKeptDeletions lets the tombstones stay that outlast their file. It leaves out those of updates whose rows have
// left, since they overrule nothing, and reports whether there was one.
func applyKeptDeletions(versions []version) (rest []version, wasUpdated bool) {
	for i, v := range versions {
		if v.outlasts && v.shelf == schema.Deleted {
			versions[i].input = v.asStaying()
		}
	}
	rest = slices.DeleteFunc(versions, func(v version) bool {
		return v.shelf == schema.Updated && v.delivery.KeepsDeletions()
	})
	return rest, len(rest) < len(versions)
}
