package catalogtest

import (
	"context"
	"slices"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/schema"
)

// Commit commits a sealed delivery, replacing the contents of its slot as a load does.
func (l *Log) Commit(
	ctx context.Context, table *schema.Table, source, period string, sealed *storage.Sealed,
) (*catalog.Delivery, error) {
	at := time.Now().UnixMicro()
	d := catalog.Delivery{
		ID:        sealed.Delivery,
		Table:     table.ID,
		Source:    source,
		Period:    period,
		Named:     true,
		SHA256:    schema.Digest(slices.Repeat(sealed.Delivery[:], 2)),
		RecordsIn: sealed.Rows,
		Accepted:  sealed.Rows,
		Rows:      sealed.Rows,
		Bytes:     sealed.Bytes,
		Segments:  int32(len(sealed.Segments)),
		LoadedAt:  at,
	}
	for _, f := range sealed.Files {
		d.Files = append(d.Files, catalog.File(f))
	}

	res, err := l.Propose(ctx, &catalog.CommitDelivery{
		Delivery:  d,
		Segments:  sealed.Segments,
		Replace:   true,
		Expect:    table.Version,
		StartedAt: at,
	})
	return res.Delivery, err
}
