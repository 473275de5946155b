package node

import (
	"github.com/assaydb/assay/node/mirror"
	"github.com/assaydb/assay/storage/errs"
)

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
	if engine == mirror.Iceberg && n.settings.MirrorIceberg == "off" {
		return "", errs.New(errs.NotFound, "no-mirror", "the mirror has no Iceberg view").
			WithHint("start every node with --mirror-iceberg on")
	}
	return mirror.DDL(t, n.mirror.location, engine)
}
