package planner

import (
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
)

// truncate retires all deliveries. Unlike DELETE it rewrites none, and their files are no longer duplicates.
func (d *ddlHandler) truncate(n *sqlparse.Truncate) (*Result, error) {
	s := d.exec
	t, err := d.dml.writableTable(access.Delete, n.Table.Name, n.Table.Pos)
	if err != nil {
		return nil, err
	}

	if err := d.checkNoOptOuts(t); err != nil {
		return nil, s.withPosition(err, n.Table.Pos, 0)
	}

	res, err := d.propose(&catalog.TruncateTable{Table: t.ID, Expect: t.Version, At: s.now().UnixMicro()})
	if err == nil && !s.req.DryRun {
		s.footprint.changedRows = new(s.snap.Totals(t.ID).Rows)
	}
	return res, s.withPosition(err, n.Table.Pos, 0)
}
