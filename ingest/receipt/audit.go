package receipt

import (
	"context"

	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

// Audit checks a delivery's counts in the catalog against its receipt, its sealed segments and its rejects file.
func (rd Reader) Audit(ctx context.Context, d *catalog.Delivery) error {
	if d.Purged {
		return nil
	}

	unbalanced := func(format string, args ...any) error {
		return errs.New(errs.Corrupt, "ledger", "delivery "+d.ID.String()+": "+format, args...)
	}
	r, err := rd.Read(ctx, d)
	if err != nil {
		return err
	}

	balanced := d.RecordsIn == d.Accepted+d.Deleted+d.Rejected+d.Excluded
	sameInput := r.RecordsIn == d.RecordsIn && r.SHA256 == d.SHA256
	sameOutcome := r.Accepted == d.Accepted && r.Rejected == d.Rejected && r.Deleted == d.Deleted
	if !balanced || !sameInput || !sameOutcome {
		return unbalanced("%d records in, %d accepted and %d rejected; its receipt says %d, %d and %d",
			d.RecordsIn, d.Accepted, d.Rejected, r.RecordsIn, r.Accepted, r.Rejected)
	}

	rows := int64(0)
	for i := range r.Segments {
		rows += r.Segments[i].Rows
	}

	if rows != d.Accepted {
		return unbalanced("%d rows were sealed and %d accepted", rows, d.Accepted)
	}
	if d.Rejected == 0 {
		return nil
	}

	stored := int64(0)
	err = rd.EachReject(ctx, d, func(*reject.Record) error {
		stored++
		return nil
	})
	if err == nil && stored != d.Rejected {
		err = unbalanced("%d records were rejected and %d are stored", d.Rejected, stored)
	}
	return err
}
