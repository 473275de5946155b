package rewrite

import (
	"context"
	"fmt"
	"reflect"
	"slices"

	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/ingest/retype"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// retypeTask reads the retyped column of one delivery, either to examine it or to rewrite it.
type retypeTask struct {
	Request  *RetypeRequest    `json:"request"`
	Table    catalog.TableText `json:"table"` // with the old type
	Delivery schema.ID         `json:"delivery"`
	Patched  uint64            `json:"patched"`
	Prior    infer.ColumnForm  `json:"prior"` // of its source's previous delivery

	// These are for a rewrite.
	Choice  *retypeChoice `json:"choice,omitempty"`
	Outputs string        `json:"outputs,omitempty"` // the new columns
}

// key identifies the task's result across rounds. It leaves out the table's other columns, which loads may widen.
func (t *retypeTask) key() string {
	column := t.Table.Def.Columns[t.Table.Def.Column(t.Request.Column)]
	return fmt.Sprint(t.Delivery, t.Patched, t.Prior, column, t.Outputs)
}

// retypeChoice is a retype.Choice on its way between nodes.
type retypeChoice struct {
	Candidate int               `json:"candidate"`
	Form      *infer.ColumnForm `json:"form,omitempty"`
}

// examined is how a delivery's cells convert.
type examined struct {
	Form         *infer.ColumnForm `json:"form,omitempty"`   // for its receipt
	Choice       *retypeChoice     `json:"choice,omitempty"` // nil if JSON cannot carry it exactly
	Counts       retype.Counts     `json:"counts"`
	EarlierTexts int64             `json:"earlier_texts,omitempty"`
	Warnings     []string          `json:"warnings,omitempty"`
	Rejects      bool              `json:"rejects,omitempty"`   // the column has caused rejects
	OwnPrior     bool              `json:"own_prior,omitempty"` // the task's Prior played no part
	Proves       bool              `json:"proves,omitempty"`    // Form is a prior for the source's next delivery
	Refusal      *pieces.Failure   `json:"refusal,omitempty"`   // another prior may lift it
}

// Public implements pieces.Confidential. A refusal may quote a cell, so it is not recorded.
func (e examined) Public() any {
	if e.Refusal != nil {
		return nil
	}
	return e
}

// examination is a task together with its result.
type examination struct {
	task retypeTask
	examined
}

// examine tries the conversion of every live delivery before anything is written.
func (op *retyping) examine(ctx context.Context) error {
	for d := range op.snap.Deliveries(op.table.ID) {
		if d.Removed == 0 {
			op.live = append(op.live, d)
		}
	}
	slices.Reverse(op.live)

	for wave := op.unexamined(); len(wave) > 0; wave = op.unexamined() {
		results, err := op.steps.examine.Map(ctx, "examining", wave)
		if err != nil {
			return err
		}
		for i, p := range wave {
			op.examined[p.Input.Delivery] = examination{p.Input, results[i]}
		}
	}

	for _, d := range op.live {
		e := op.examined[d.ID]
		if e.Refusal != nil {
			return e.Refusal.Err()
		}
		e.Counts.EarlierTexts = e.EarlierTexts
		op.plan.Counts.Add(e.Counts)
		op.result.Warnings = append(op.result.Warnings, e.Warnings...)
	}
	return nil
}

// unexamined returns the pieces for deliveries that are new, or were examined under a wrong prior. As in loads, a
// delivery that proves nothing follows its predecessor, whose outcome the first wave does not know yet.
func (op *retyping) unexamined() (wave []pieces.Piece[retypeTask]) {
	bySource := map[string]infer.ColumnForm{}
	for _, d := range op.live {
		task := retypeTask{Request: op.req, Table: catalog.TableText{Def: op.table}, Delivery: d.ID, Patched: d.Patched}
		e, known := op.examined[d.ID]
		task.Prior = bySource[d.Source]
		if e.OwnPrior {
			task.Prior = e.task.Prior
		}

		if !known || e.task.key() != task.key() {
			p := pieces.Piece[retypeTask]{Input: task, Key: task.key()}
			if rows := op.snap.RowsOf(d.ID); len(rows) > 0 {
				p.Near = rows[0].ID
				p.Bytes = pieces.BytesOf(rows) / int64(len(op.table.Columns))
			}
			wave = append(wave, p)
		}
		if d.Source != "" && e.Proves && !d.KeepsDeletions() {
			bySource[d.Source] = *e.Form
		}
	}
	return wave
}

// columnReading is a retypeTask on the node that runs it.
type columnReading struct {
	retyping
	delivery *catalog.Delivery
	receipt  *receipt.Receipt
	known    retype.Notation
	ownPrior bool
}

func (rw *Rewriter) openColumn(ctx context.Context, task *retypeTask) (c *columnReading, err error) {
	t, req := task.Table.Def, task.Request
	c = &columnReading{retyping: retyping{Rewriter: rw, req: req, table: t}}
	column := t.Column(req.Column)
	c.result = Retyped{Column: t.Columns[column].Name, From: t.Columns[column].Type}
	if c.plan, err = retype.NewPlan(rw.writer.Store, t, column, req.Type); err != nil {
		return nil, err
	}
	c.plan.AllowCodes = req.Force
	c.plan.Segments = rw.writer.Snapshot().RowsOf(task.Delivery)

	if c.delivery, err = stored.Find(rw.writer.Snapshot(), task.Delivery); err != nil || c.delivery.Purged {
		return nil, catalog.ErrDeliveriesChanged(t)
	}
	if c.receipt, err = rw.writer.Receipts().Read(ctx, c.delivery); err != nil {
		return nil, err
	}
	if c.known, err = c.notation(c.delivery, c.receipt); err != nil {
		return nil, err
	}
	c.ownPrior = !c.known.Prior.IsZero()
	if !c.ownPrior {
		c.known.Prior, err = task.Prior.Parse()
	}
	return c, err
}

func (rw *Rewriter) examinePiece(ctx context.Context, task retypeTask) (out examined, _ error) {
	c, err := rw.openColumn(ctx, &task)
	if err != nil {
		return out, err
	}
	form, warnings, err := c.plan.Examine(ctx, task.Delivery, c.known)
	if err == nil && !c.known.Stored.IsText() {
		form, err = keepSendersNotation(form, c.receiptColumn(c.delivery, c.receipt))
	}
	if errs.Is(err, errs.Meaning) {
		return examined{OwnPrior: c.ownPrior, Refusal: pieces.FailureOf(err)}, nil
	} else if err != nil {
		return out, err
	}

	out = examined{
		Form: infer.DescribeForm(form), Proves: form.String() != "", OwnPrior: c.ownPrior,
		Counts: c.plan.Counts, EarlierTexts: c.plan.Counts.EarlierTexts,
		Warnings: append(c.result.Warnings, warnings...),
		Rejects: slices.ContainsFunc(c.receipt.Problems, func(p reject.Problem) bool {
			return p.Column == c.result.Column
		}),
	}
	choice := &retypeChoice{c.plan.Choice.Candidate, infer.DescribeForm(c.plan.Choice.Form)}
	if parsed, err := choice.Form.Parse(); err == nil && reflect.DeepEqual(parsed, c.plan.Choice.Form) {
		out.Choice = choice
	}
	return out, nil
}

// patchRetyped writes some segments of a task's delivery with the columns of def.
func (rw *Rewriter) patchRetyped(
	ctx context.Context, task *retypeTask, def *schema.Table, segments []schema.Segment, draft *write.Draft,
) error {
	c, err := rw.openColumn(ctx, task)
	if err != nil {
		return err
	}
	if task.Choice != nil {
		form, _ := task.Choice.Form.Parse() // examinePiece has tried that
		c.plan.Adopt(c.known, retype.Choice{Candidate: task.Choice.Candidate, Form: form})
	} else if _, _, err = c.plan.Examine(ctx, task.Delivery, c.known); err != nil {
		return err
	}

	c.plan.Segments = segments
	return c.plan.Patch(ctx, task.Delivery, def, draft.Patch)
}
