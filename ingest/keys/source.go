package keys

import (
	"cmp"
	"context"
	"strings"

	"github.com/assaydb/assay/ingest/supersede"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
)

// sourceTask compares the keys of one source, and writes the rows that move. Any node can run it.
type sourceTask struct {
	Table  catalog.TableText `json:"table"`
	Source string            `json:"source"`
	Cause  supersede.Cause   `json:"cause"`
	Ack    write.Ack         `json:"ack,omitempty"`

	Edits       []Edit `json:"edits,omitempty"`        // of a statement; without any, all rows are ranked anew
	Updates     bool   `json:"updates,omitempty"`      // the statement is an UPDATE
	SetsKeys    bool   `json:"sets_keys,omitempty"`    // of a key column; Edits then covers foreign deliveries too
	Sets        []int  `json:"sets,omitempty"`         // see Statement.Sets; nil if any column may have changed
	AllowReused bool   `json:"allow_reused,omitempty"` // a key may name several patients

	// These do not travel between nodes.
	approved     supersede.Counts // as the receipts of the deliveries that a steward approves have reported them
	staleReceipt bool             // a statement has changed the table since one of those deliveries was held
	howToApprove string           // the hint for a refusal of reused keys
}

// compareSource runs a task against the newest catalog.
func (k *Comparer) compareSource(ctx context.Context, task sourceTask) (Outcome, error) {
	snap, t := k.writer.Snapshot(), task.Table.Def
	req := k.Request(snap, t, task.Cause)
	live := snap.LiveDeliveries(t.ID, task.Source)
	if task.Cause != supersede.Statement {
		req.Arriving = rowsOfAll(snap, live)
	} else if err := task.addEdits(&req, live); err != nil {
		return Outcome{}, err
	}

	out, err := k.compareAndMove(ctx, &task, req)
	out.Version = snap.SourceVersion(t.ID, task.Source)
	return out, write.Classify(ctx, k.BlameErasure(snap, t.ID, err))
}

// compareAndMove compares, refuses an effect that nobody has approved, and writes the moves.
func (k *Comparer) compareAndMove(ctx context.Context, task *sourceTask, req supersede.Request) (Outcome, error) {
	c, err := supersede.Compare(ctx, req)
	if err != nil {
		return Outcome{}, err
	}
	defer c.Close()

	if c.Reused > task.approved.Reused && !task.AllowReused {
		return Outcome{}, task.errReused(c)
	}
	unapproved := max(c.Undeleted-task.approved.Undeleted, 0) + max(c.Overwritten-task.approved.Overwritten, 0)
	if task.staleReceipt && unapproved > 0 {
		return Outcome{}, errs.New(errs.Conflict, "stale-receipt", "the file would undo a DELETE or UPDATE of %s "+
			"that ran while it was held; nothing was changed", plural.Count(unapproved, "result")).
			WithHint("decline the delivery and send the file again, so that its receipt tells what it does now")
	}
	if c.AlsoInserted > 0 {
		return Outcome{}, errAlsoInserted(c.AlsoInserted)
	}
	return k.writeMoves(ctx, req.Snapshot, task, c)
}

func (task *sourceTask) errReused(c *supersede.Comparison) error {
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
			"correct the patient, %s",
			cmp.Or(task.howToApprove, "end ALTER TABLE with APPROVE REUSED (in a definition, set key.approve_reused)"))
}
