package ingest

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/ingest/supersede"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/failpoint"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// keyTask compares the keys of one source, and writes the rows that move.
type keyTask struct {
	Table  catalog.TableText `json:"table"`
	Source string            `json:"source"`
	Cause  supersede.Cause   `json:"cause"`
	Ack    Ack               `json:"ack,omitempty"`

	Edits       []keyEdit `json:"edits,omitempty"` // of a statement; without any, all deliveries arrive
	Updates     bool      `json:"updates,omitempty"`
	SetsKeys    bool      `json:"sets_keys,omitempty"`    // Edits then includes those of foreign deliveries
	AllowReused bool      `json:"allow_reused,omitempty"` // keys may name several patients

	// Of a task that runs where it was made.
	told         supersede.Counts // by the receipts of the deliveries that it approves
	staleReceipt bool             // a statement has changed the table since one of them was held
	howToApprove string
}

// keyOutcome is the result of a keyTask.
type keyOutcome struct {
	Source     string             `json:"source"`
	Version    uint64             `json:"version"` // of the source, as it was read
	Moved      []moved            `json:"moved"`
	Footprints []catalog.Document `json:"footprints"`
	Repeated   int64              `json:"repeated"`
	Apart      int64              `json:"apart"`
	Suppressed int64              `json:"suppressed"`
	Undeleted  int64              `json:"undeleted"`

	// These keep the deletions of files that leave, or hand them back. Such a task runs where it was made.
	deletions []catalog.Command
}

// moved is the next version of a delivery, or for a statement a further part of it.
type moved struct {
	Original schema.ID     `json:"original"`
	Basis    catalog.Basis `json:"basis"`
	Rows     int64         `json:"rows"`
	Deleted  int64         `json:"deleted"`
	written
}

func (l *Loader) keyRequest(snap *catalog.Snapshot, t *schema.Table, cause supersede.Cause) supersede.Request {
	return supersede.Request{Store: l.cfg.Store, Sort: l.cfg.sort(), Snapshot: snap, Table: t, Cause: cause}
}

// keyPiece runs a task against the newest catalog.
func (l *Loader) keyPiece(ctx context.Context, task keyTask) (out keyOutcome, err error) {
	snap, t := l.cfg.Catalog.Snapshot(), task.Table.Def
	req, live := l.keyRequest(snap, t, task.Cause), snap.LiveDeliveries(t.ID)[task.Source]
	if task.Cause != supersede.Statement {
		req.Arriving = rowsOfAll(snap, live)
	} else if err := task.addEdits(&req, live); err != nil {
		return out, err
	}

	out, err = l.compareAndMove(ctx, &task, req)
	out.Version = snap.SourceVersions(t.ID)[task.Source]
	return out, classify(ctx, l.unlessOvertaken(snap, t.ID, err))
}

func rowsOfAll(snap *catalog.Snapshot, deliveries []*catalog.Delivery) (all []supersede.Rows) {
	for _, d := range deliveries {
		all = append(all, supersede.Rows{Delivery: d, Segments: snap.RowsOf(d.ID)})
	}
	return all
}

func (l *Loader) compareAndMove(ctx context.Context, task *keyTask, req supersede.Request) (keyOutcome, error) {
	c, err := supersede.Compare(ctx, req)
	if err != nil {
		return keyOutcome{}, err
	}
	defer c.Close()

	if c.Reused > task.told.Reused && !task.AllowReused {
		return keyOutcome{}, task.errReused(c)
	}
	untold := max(c.Undeleted-task.told.Undeleted, 0) + max(c.Overwritten-task.told.Overwritten, 0)
	if task.staleReceipt && untold > 0 {
		return keyOutcome{}, errs.New(errs.Conflict, "stale-receipt", "the file would undo a DELETE or UPDATE of %s "+
			"that ran while it was held; nothing was changed", plural.Count(untold, "result")).
			WithHint("reject the delivery and send the file again, so that its receipt tells what it does now")
	}
	if c.AlsoInserted > 0 {
		return keyOutcome{}, errAlsoInserted(c.AlsoInserted)
	}
	return l.writeMoves(ctx, req.Snapshot, task, c)
}

func (task *keyTask) errReused(c *supersede.Comparison) error {
	if c.Revived > 0 {
		return errs.New(errs.Conflict, "reused-keys", "in source %q, %s would count under another patient or key "+
			"than last, and %d may have been erased or deleted; nothing was changed",
			task.Source, plural.Count(c.Reused, "result"), c.Revived).
			WithHint("to go on all the same, %s", task.howToApprove)
	}
	return errs.New(errs.Conflict, "reused-keys",
		"in source %q, the key (%s) of %s names more than one patient; nothing was changed",
		task.Source, strings.Join(task.Table.Def.KeyNames(), ", "), plural.Count(c.Reused, "result")).
		WithHint("if the laboratory reuses its numbers, add the patient or the date to the key; if the later rows "+
			"correct the patient, %s", cmp.Or(task.howToApprove, "end ALTER TABLE with APPROVE REUSED"))
}

// writeMoves writes, seals and replicates the segments that a comparison calls for.
func (l *Loader) writeMoves(
	ctx context.Context, snap *catalog.Snapshot, task *keyTask, c *supersede.Comparison,
) (keyOutcome, error) {
	out := keyOutcome{Source: task.Source, Footprints: c.Footprints(), Repeated: c.Repeated, Apart: c.Apart}
	out.Suppressed, out.Undeleted = c.Suppressed, c.Undeleted
	for _, m := range c.Moves() {
		next, err := l.writeMove(ctx, snap, task, c, m)
		if err != nil {
			return out, fmt.Errorf("rewrite delivery %s: %w", m.Delivery.ID, err)
		}
		out.Moved = append(out.Moved, next)
	}
	for _, file := range c.Outlasted() {
		commit, err := l.keepDeletions(ctx, task, c, file)
		if loss.Confirmed(err) { // a file whose rows are lost must be able to leave
			continue
		} else if err != nil {
			return out, fmt.Errorf("keep the deletions of delivery %s: %w", file.ID, err)
		}
		if stale, ok := snap.KeptDeletionsOf(file); ok { // a restore has brought the file back
			out.endDeletions(stale)
		}
		out.deletions = append(out.deletions, commit)
	}
	failpoint.Hit("keys/moved")
	return out, nil
}

func (l *Loader) writeMove(
	ctx context.Context, snap *catalog.Snapshot, task *keyTask, c *supersede.Comparison, m *supersede.Move,
) (moved, error) {
	t, d := task.Table.Def, m.Delivery
	out := moved{Original: d.ID, Basis: snap.BasisFor(d, m.Hits), Rows: m.Rows, Deleted: m.Deleted}
	var replaced []schema.Segment
	if len(m.Hits) > 0 {
		replaced, _ = out.Basis.Split(snap.RowsOf(d.ID))
	}
	ld, err := l.newLoad(Request{Table: t.Name, Source: d.Source, Period: d.Period, Ack: task.Ack})
	if err != nil {
		return out, err
	}
	if i := slices.IndexFunc(task.Edits, func(e keyEdit) bool { return e.Original == d.ID }); i >= 0 {
		ld.id = task.Edits[i].Into
	}

	ld.cold = l.staysCold(snap, replaced...)
	sealed, err := ld.join(ctx, ld.id, t, nil, func(draft *storage.Draft) error {
		if err := c.WriteMove(ctx, m, replaced, draft); err != nil || task.Cause == supersede.Statement {
			return err
		}
		return l.copySideFiles(ctx, d, draft)
	})
	if err != nil {
		return out, err
	}
	out.written = writtenOf(t, sealed)
	out.ColumnBytes = d.ColumnBytes // they go with the columns of the receipt
	if ld.cold {
		out.Cold = pieces.Batch{Segments: out.Segments}.IDs()
	}
	return out, nil
}

// copySideFiles gives a version the receipt, rejects and breaches of its original, which describe all of its rows.
func (l *Loader) copySideFiles(ctx context.Context, d *catalog.Delivery, draft *storage.Draft) error {
	for _, f := range d.Files {
		name, _ := schema.Unrevised(f.Name)
		if loss.IsStatistics(name) {
			continue
		}
		err := l.receipts().CopyFile(ctx, d, name, draft)
		if loss.Confirmed(err) && name == receipt.FileName {
			err = draft.File(name, l.receipts().Summary(d).Encode)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// supersession joins commands with the outcomes of their sources. t is the table as they leave it.
func (l *Loader) supersession(
	ctx context.Context, t *schema.Table, started time.Time, outcomes []keyOutcome, commands ...catalog.Command,
) *catalog.Supersede {
	whole := &catalog.Supersede{Commands: commands, Read: map[string]uint64{}}
	rows := &whole.Moves.Rows
	rows.Expect = t.Version
	rows.Change = catalog.Change{
		ID: schema.NewID(), Table: t.ID, Kind: catalog.SupersedeKind, Statement: "results were superseded or restored",
		By: source.Truncate(l.caller(ctx).Principal().Name, catalog.MaxReasonBytes),
	}
	l.timestamp(ctx, rows, started)

	for _, o := range outcomes {
		whole.Read[o.Source] = o.Version
		whole.Commands = slices.Concat(whole.Commands, o.deletions)
		whole.Footprints = append(whole.Footprints, o.Footprints...)
		for _, m := range o.Moved {
			rows.Change.Rows += m.Rows
			v := version{of: &catalog.Delivery{ID: m.Original}, basis: m.Basis, written: m.written}
			v.addTo(&whole.Moves)
		}
	}
	return whole
}

// maxKeyAttempts bounds the comparisons of one change. Each that fails has let another change through.
const maxKeyAttempts = 50

func isOvertaken(err error) bool {
	e := errs.As(err)
	return e != nil && e.Code == "rows-changed"
}

// awaitNextAttempt reports whether to compare again. The pause keeps two nodes from colliding in step.
func awaitNextAttempt(ctx context.Context, err error, attempt int) bool {
	return isOvertaken(err) && attempt < maxKeyAttempts && loop.Sleep(ctx, rand.N(20*time.Millisecond))
}

// unlessOvertaken blames a failure to read a snapshot's files on an erasure, if one has deleted some since.
func (l *Loader) unlessOvertaken(snap *catalog.Snapshot, table uint32, err error) error {
	if err != nil && l.cfg.Catalog.Snapshot().PatchedAt(table) > snap.PatchedAt(table) {
		return errs.New(errs.Conflict, "rows-changed", "an erasure changed the table while its keys were read").
			WithHint("try again")
	}
	return err
}
