package node

import (
	"context"
	"time"

	"github.com/assaydb/assay/node/mirror"
	"github.com/assaydb/assay/storage/errs"
)

const icebergCheckTimeout = 10 * time.Second

// DDL returns the statement that lets another engine read a table from the mirror.
func (n *Node) DDL(table, engine string) (string, error) {
	if n.mirror == nil {
		return "", errs.New(errs.NotFound, "no-mirror", "this node has no mirror that another engine could read").
			WithHint("start it with --mirror")
	}
	t, ok := n.catalog.Snapshot().Table(table)
	if !ok {
		return "", errs.New(errs.NotFound, "unknown-table", "there is no table %q", table)
	}
	if err := t.CheckNotAttached("they are not mirrored; other engines can read them in place"); err != nil {
		return "", err
	}
	if engine == mirror.Iceberg {
		ctx, cancel := context.WithTimeout(context.Background(), icebergCheckTimeout)
		defer cancel()
		if err := n.mirror.CheckIceberg(ctx); err != nil {
			return "", err
		}
	}
	return mirror.DDL(t, n.mirror.location, engine)
}
