package planner

import (
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/catalog"
)

// ddlHandler turns CREATE, ALTER and DROP into catalog commands.
type ddlHandler struct {
	exec    *execution
	catalog Catalog
	dml     *dmlHandler // writes the rows of CREATE TABLE ... AS SELECT
}

func newDDL(s *execution) *ddlHandler {
	return &ddlHandler{exec: s, catalog: s.catalog, dml: newDML(s)}
}

// propose commits a catalog command. A dry run only validates it.
func (d *ddlHandler) propose(c catalog.Command) (*Result, error) {
	res := d.exec.constantResult(&logical.Values{})
	if d.exec.req.DryRun {
		_, err := d.exec.snap.DryRun(c)
		return res, err
	}
	out, err := d.catalog.Propose(d.exec.ctx, c)
	if err != nil {
		return nil, err
	}
	res.CatalogIndex, res.Changed = out.Index, true
	return res, nil
}

func (d *ddlHandler) warnIgnored(clauses []string) {
	if len(clauses) > 0 {
		d.exec.addWarning(Warning{
			Code:    "clause-ignored",
			Message: "these clauses have no effect: " + strings.Join(clauses, ", "),
		})
	}
}
