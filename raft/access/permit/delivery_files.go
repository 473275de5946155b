package permit

import (
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Receipt checks reading the receipt of a delivery. It has the ranges and codes of the rows, so that of a replaced or
// reverted delivery needs History.
func (c Caller) Receipt(id schema.ID) error {
	d, err := c.Delivery(id)
	if err != nil {
		return err
	}
	if t, live := c.snap.TableByID(d.Table); live && d.Removed != 0 && !c.InHistory(t).SeesDelivery(t, d.Source) {
		return errNoHistory(d)
	}
	return nil
}

// RawLines finds a delivery whose rejected and skipped lines the caller may read.
func (c Caller) RawLines(id schema.ID) (*catalog.Delivery, error) {
	d, err := c.Delivery(id)
	if err != nil {
		return nil, err
	}

	switch t, ok := c.snap.LastDefinition(d.Table); {
	case !ok || !c.RawLineFilter(t)(d.Source):
		return nil, errs.New(errs.Denied, "access-denied",
			"the rejected lines of delivery %s need the LOAD or APPROVE right for its source", id).
			WithHint("its receipt counts them by column and reason")
	case d.Removed != 0 && !c.InHistory(t).RawLineFilter(t)(d.Source):
		return nil, errNoHistory(d)
	}
	return d, nil
}

// RawLinesOf is RawLineFilter for the files that were sent to a table, which may be hidden or may never have been made.
func (c Caller) RawLinesOf(table string) func(source string) bool {
	if t, ok := c.snap.Table(table); ok {
		return c.RawLineFilter(t)
	}
	creates := c.CanLoad(nil, c.snap.DatabaseOf(table), "") == nil && c.Import() == nil
	return func(string) bool { return creates }
}

func errNoHistory(d *catalog.Delivery) error {
	return errs.New(errs.Denied, "access-denied",
		"delivery %s was replaced or reverted, so reading its files needs the HISTORY right", d.ID).
		WithHint("ask an administrator for GRANT HISTORY")
}

// HidesFormerColumn reports whether a delivery's receipt must not describe a column to the caller. Its codes and its
// range are cells, and it may have been dropped so that the table could be shared.
func (c Caller) HidesFormerColumn(delivery schema.ID, column string) bool {
	d, ok := c.snap.Delivery(delivery)
	if !ok {
		return false
	}
	t, live := c.snap.TableByID(d.Table)
	return live && t.Column(column) < 0 && (t.IsAboutPeople() || c.Policy().Protects(t)) &&
		!c.RawLineFilter(t)(d.Source)
}
