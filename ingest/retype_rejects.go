package ingest

import (
	"context"
	"slices"

	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// recoverRejects adds to cmd an amendment for each delivery whose rejects the new type may accept. The amendments are
// ordinary loads, run against a preview of the catalog that collects their commits.
func (op *retyping) recoverRejects(ctx context.Context, cmd *catalog.ChangeSegments) error {
	op.loader.timestamp(ctx, &cmd.Rows, op.started)
	frozen := *cmd // the loads must not change the table further
	frozen.Retype = new(*cmd.Retype)
	frozen.Retype.Policy = schema.Policy{Columns: schema.ColumnsRefuse, Widen: schema.WidenNo}
	if cmd.Retype.EffectivePolicy().Columns == schema.ColumnsIgnore {
		frozen.Retype.Policy.Columns = schema.ColumnsIgnore
	}
	preview, err := op.snap.After(&frozen)
	if err != nil {
		return err
	}

	ctx = access.WithPrincipal(ctx, access.Unrestricted(op.req.By)) // a retype does not need the right to load
	staged := &stagingCatalog{snap: preview}
	loader := op.loader.previewing(staged)
	loader.recovering = true

	for _, rewrite := range cmd.Rows.Rewrites {
		if !op.examined[rewrite.Original].Rejects || !op.mayRecover(rewrite) {
			continue
		}
		if earlier, ok := op.recovered[rewrite.ID]; ok && earlier.isCurrent(preview, cmd.Retype) {
			earlier.StartedAt = cmd.Rows.StartedAt
			staged.commits = append(staged.commits, earlier.CommitDelivery)
			continue
		}
		switch err := loader.reloadRejects(ctx, op.table.Name, rewrite.ID); {
		case errs.Is(err, errs.Meaning), errs.Is(err, errs.Denied): // a renamed column, or another source's row
			// The refusal can quote them, and the result is read without the right to load.
			op.result.warn("the rejects of delivery %s were not recovered: %s; loading them with amends= shows why",
				rewrite.ID, errs.As(err).Code)
		case err != nil:
			return err
		}
	}

	for _, commit := range staged.commits {
		d := &commit.Delivery
		op.recovered[d.Amends] = recovery{commit}
		if d.Rejected > 0 {
			op.result.warn("%s of delivery %s still %s not fit",
				plural.Count(d.Rejected, "reject"), d.Amends, plural.Pick(d.Rejected, "does", "do"))
		}
		if d.Accepted > 0 {
			cmd.Amendments = append(cmd.Amendments, commit)
			op.result.Recovered += d.Accepted
		}
	}
	return nil
}

// mayRecover reports whether loading a delivery's rejects is safe, and warns if they need a person's attention.
func (op *retyping) mayRecover(rewrite catalog.Rewrite) bool {
	d, _ := op.snap.Delivery(rewrite.Original)

	editedSince := func(c catalog.Change) bool {
		return !c.IsFinal() && c.Reverted == 0 && (c.Index >= d.Added || c.At >= d.LoadedAt)
	}

	var reason string
	switch amended := op.snap.Amended(d); {
	case amended == d.Rejected:
		return false
	case amended > 0:
		reason = "some were already corrected, and would be doubled"
	case slices.ContainsFunc(op.snap.Changes(d.Table), editedSince):
		reason = "a later DELETE or UPDATE might have applied to them"
	default:
		return true
	}
	op.result.warn("the rejects of delivery %s were not recovered, because %s; review them and load them with amends=",
		rewrite.ID, reason)
	return false
}

// reloadRejects loads the records that a delivery rejected for a cell. Malformed ones fit no type.
func (l *Loader) reloadRejects(ctx context.Context, table string, delivery schema.ID) error {
	body, err := l.resend(ctx, delivery, func(r *reject.Record) bool { return r.Column != "" && r.RawBytes == 0 })
	if err != nil {
		return err
	}
	defer body.Close()

	req := &Request{Table: table, Body: body, Amends: delivery, Force: true}
	req.Options.Charset = string(source.UTF8)
	req.Options.MaxRejects = MaxRejects{Percent: 100, Set: true}
	_, err = l.Load(ctx, req)
	return err
}

// stagingCatalog validates and collects commits without applying them.
type stagingCatalog struct {
	snap    *catalog.Snapshot
	commits []catalog.CommitDelivery
}

func (c *stagingCatalog) Snapshot() *catalog.Snapshot { return c.snap }

func (c *stagingCatalog) Propose(_ context.Context, cmd catalog.Command) (catalog.Result, error) {
	res, err := c.snap.DryRun(cmd)
	if commit, ok := cmd.(*catalog.CommitDelivery); ok && err == nil && !res.Duplicate {
		c.commits = append(c.commits, *commit)
	}
	return res, err
}

// stagingMirror stages files, but does not wait for commits that were only collected.
type stagingMirror struct{ Mirror }

func (stagingMirror) WaitCommand(context.Context, uint64) error { return nil }

func (stagingMirror) Announce(context.Context, *catalog.Delivery) {}

// recovery is an amendment that an earlier round has written.
type recovery struct{ catalog.CommitDelivery }

func (r *recovery) isCurrent(snap *catalog.Snapshot, t *schema.Table) bool {
	return r.Expect == t.Version && (!t.HasSubject() ||
		r.Delivery.Screened == snap.Records(catalog.ErasedKind).Version())
}
