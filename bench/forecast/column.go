package forecast

import (
	"context"
	"errors"
	"io"
	"slices"

	"github.com/assaydb/assay/bench/scale"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
)

// createTable creates a lab table with the given codec and loads one file.
func (r *rig) createTable(ctx context.Context, codec schema.Codec, write func(io.Writer) error) (*schema.Table, error) {
	tables, err := scale.Tables()
	if err != nil {
		return nil, err
	}

	t := tables[0]
	t.Name, t.Codec, t.PartitionBy = "labs_"+string(codec), codec, nil
	if _, err := r.node.Catalog().Propose(ctx, &catalog.PutTable{Table: t}); err != nil {
		return nil, err
	}
	if err := r.send(ctx, t.Name, "one", "one", write); err != nil {
		return nil, err
	}
	made, _ := r.node.Catalog().Snapshot().Table(t.Name)
	return made, nil
}

// measureColumn times a scan of one column on one core, without the page cache.
func (r *rig) measureColumn(ctx context.Context, t *schema.Table, name string, runs int) (ColumnRate, error) {
	i := slices.IndexFunc(t.Columns, func(c schema.Column) bool { return c.Name == name })
	c := t.Columns[i]
	var segments []schema.Segment
	for seg := range r.node.Catalog().Snapshot().Segments(t.ID) {
		segments = append(segments, *seg)
	}

	rows, bytes := int64(0), int64(0)
	cost, err := measureOne(runs, func() error {
		s, err := r.cold.Scan(ctx, &scan.Request{Table: t, Columns: []uint32{c.ID}, Output: 1, Segments: segments})
		if err != nil {
			return err
		}

		rows = 0
		for in := s.Reader(); ; {
			b, err := in.Next(ctx)
			if b == nil || err != nil {
				bytes = s.Stats().BytesScanned
				return errors.Join(err, s.Close())
			}
			rows += int64(b.Len)
		}
	})
	if err != nil {
		return ColumnRate{}, err
	}

	seconds := cost.CPUMS / 1000
	return ColumnRate{
		Column:         name,
		Type:           c.Type.String(),
		Codec:          string(t.Codec),
		RowsPerSecond:  float64(rows) / seconds,
		BytesPerSecond: float64(bytes) / seconds,
		RowBytes:       float64(bytes) / float64(max(rows, 1)),
	}, nil
}
