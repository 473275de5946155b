package catalog

import (
	"cmp"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/wire"
)

// ReloadDelivery replaces a delivery whose segments are lost with a new load of its file. Unlike in a plain rewrite,
// the counts may differ: erased people are left out, and rows that statements had deleted are there again.
type ReloadDelivery struct {
	Rows   ChangeRows // with one rewrite
	Counts Delivery   // of the new load
}

func (*ReloadDelivery) kind() commandKind { return kindReloadDelivery }

func (c *ReloadDelivery) wire(w *wire.Codec) {
	c.Rows.wire(w)
	c.Counts.wire(w)
}

func (c *ReloadDelivery) apply(s *state) (Result, error) {
	op := changeOp{state: s, cmd: &c.Rows, reload: &c.Counts}
	if err := op.check(); err != nil {
		return Result{}, err
	}
	if err := cmp.Or(s.checkScreened(&c.Counts, op.def), checkLedger(&c.Counts)); err != nil {
		return Result{}, err
	}
	if err := op.addRewrite(&c.Rows.Rewrites[0], map[schema.ID]bool{c.Rows.Change.ID: true}); err != nil {
		return Result{}, err
	}
	if d := &op.rewrites[0]; d.SHA256 != c.Counts.SHA256 || d.RecordsIn != c.Counts.RecordsIn {
		return Result{}, errs.New(errs.Invalid, "bad-change", "delivery %s was loaded from another file", d.Replaced[0])
	}
	return op.commit(), nil
}

// takeCounts makes the record of a delivery count as a new load of its file does.
func (d *Delivery) takeCounts(load *Delivery) {
	d.Accepted, d.Rejected, d.Deleted = load.Accepted, load.Rejected, 0
	d.Excluded, d.Screened = load.Excluded, load.Screened
	d.Ledger, d.ErasedAt = load.Ledger, 0
}
