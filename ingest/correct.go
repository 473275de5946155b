package ingest

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/assaydb/assay/ingest/lifecycle"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Limits of the rows that are listed, or corrected, in one call.
const (
	MaxRowsToCorrect  = 1000
	maxBytesToCorrect = 4 << 20
)

// Corrected is the outcome of corrections that were made cell by cell.
type Corrected struct {
	Receipt *Receipt     `json:"receipt"` // of the amendment; null if no row fits yet
	Refused []reject.Row `json:"refused"` // as edited, with their next fault; these lines stay open
}

// OpenRows returns up to limit rejected lines after the given one that no live amendment has corrected.
func (l *Loader) OpenRows(
	ctx context.Context, delivery schema.ID, after int64, limit int,
) (rows []reject.Row, more bool, err error) {
	earlier, err := l.writer.Receipts().Amendments(ctx, l.cfg.Catalog.Snapshot().Amendments(delivery))
	if err != nil {
		return nil, false, err
	}
	_, err = l.eachRow(ctx, delivery, func(r *reject.Record) bool {
		return !more && r.Line+r.JoinedLines() > after+1 && earlier.IsOpen(r)
	}, func(row reject.Row, bytesSoFar int) {
		switch {
		case row.Line <= after || !earlier.Corrector(row.Line).IsZero():
		case len(rows) == min(limit, MaxRowsToCorrect) || len(rows) > 0 && bytesSoFar > maxBytesToCorrect:
			more = true
		default:
			rows = append(rows, row)
		}
	})
	return rows, more, err
}

// eachRow lays out the wanted rejects of a delivery, if the caller may read them.
func (l *Loader) eachRow(
	ctx context.Context, delivery schema.ID, wanted func(*reject.Record) bool, visit func(_ reject.Row, bytesSoFar int),
) (*reject.Editor, error) {
	d, err := l.writer.Caller(ctx).RawLines(delivery)
	if err != nil {
		return nil, err
	}
	if lifecycle.IsRetired(l.cfg.Catalog.Snapshot(), d) {
		return nil, errs.New(errs.Gone, "purged", "period %q is retired, and its rejects with it", d.Period)
	}
	if d.Rejected == 0 {
		return nil, nil
	}

	original, err := l.writer.Receipts().Read(ctx, d)
	if err != nil {
		return nil, err
	}
	editor, err := profile.RejectEditor(l.cfg.Catalog.Snapshot(), d, original)
	if err != nil {
		return nil, err
	}

	size := 0
	return editor, l.writer.Receipts().EachReject(ctx, d, func(r *reject.Record) error {
		if wanted(r) {
			for _, row := range editor.Rows(r) {
				size += len(row.Text)
				visit(row, size)
			}
		}
		return nil
	})
}

// Correct edits rejected lines and loads them as one amendment, so each is tied to its line and counts once. A line
// that still does not fit is not loaded, and stays open on its own delivery.
func (l *Loader) Correct(ctx context.Context, delivery schema.ID, edits []reject.Edit) (*Corrected, error) {
	editor, rows, err := l.editRows(ctx, delivery, edits)
	if err != nil {
		return nil, err
	}
	d, held, err := stored.Lookup(l.cfg.Catalog.Snapshot(), delivery)
	if err != nil {
		return nil, err
	}
	table, exists := l.cfg.Catalog.Snapshot().TableByID(d.Table)
	if exists && held != nil && !held.Rejected {
		return nil, errCorrectsHeld(d.ID)
	}
	if !exists || held != nil || d.Removed != 0 {
		return nil, errs.New(errs.Conflict, "not-live", "delivery %s is not live, so it cannot be corrected", d.ID)
	}

	out := &Corrected{Refused: []reject.Row{}}
	newRequest := func() *Request {
		req := &Request{Table: table.Name, Amends: delivery, Body: bytes.NewReader(editor.File(rows))}
		req.Options.Charset, req.Options.MaxRejects = string(source.UTF8), MaxRejects{Counted: true, Set: true}
		return req
	}

	// A broken quote hides the lines after it, so it can take several trials to find all rows that fit.
	for trials := 0; len(rows) > 0; trials++ {
		faults := map[int64]reject.Record{}
		trial := newRequest()
		trial.Rehearse, trial.Options.MaxRejects = true, MaxRejects{Percent: 100, Set: true}
		trial.onReject = func(r *reject.Record) { faults[editor.Corrected(r)] = *r }
		r, err := l.Load(ctx, trial)

		before := len(rows)
		rows = slices.DeleteFunc(rows, func(row reject.Row) bool {
			fault, refused := faults[row.Line]
			if refused {
				row.Blame(fault.Column, fault.Reason)
				out.Refused = append(out.Refused, row)
			}
			return refused
		})
		if len(rows) < before && trials < maxAttempts {
			continue
		}
		if err == nil {
			err = checkTrial(r, len(rows))
		}
		if err == nil {
			out.Receipt, err = l.Load(ctx, newRequest())
		}
		return out, err
	}
	return out, nil
}

func checkTrial(r *Receipt, rows int) error {
	switch {
	case r.Duplicate:
	case cmp.Or(r.WideLines, r.RecordsIn) != int64(rows) || r.Rejected > 0:
		return errs.New(errs.Meaning, "bad-correction", "each correction must be one record; nothing was loaded")
	case r.Corrects == nil:
		return errs.New(errs.Limit, "too-many-rejects", "the delivery has too many rejects to correct them one by one").
			WithHint("correct the file and send it again")
	}
	return nil
}

// editRows returns the edited rows in the order of their lines.
func (l *Loader) editRows(
	ctx context.Context, delivery schema.ID, edits []reject.Edit,
) (_ *reject.Editor, rows []reject.Row, _ error) {
	bad := func(text string) error {
		return errs.New(errs.Meaning, "bad-correction", "%s; nothing was loaded", text)
	}
	if len(edits) == 0 || len(edits) > MaxRowsToCorrect {
		return nil, nil, bad(fmt.Sprintf("there must be 1 to %d rows", MaxRowsToCorrect))
	}
	byLine := map[int64]*reject.Edit{}
	for i, edit := range edits {
		if byLine[edit.Line] != nil {
			return nil, nil, bad(fmt.Sprintf("line %d is corrected twice", edit.Line))
		}
		byLine[edit.Line] = &edits[i]
	}

	size := 0
	editor, err := l.eachRow(ctx, delivery, func(r *reject.Record) bool {
		return size <= maxBytesToCorrect && (byLine[r.Line] != nil || r.JoinedLines() > 1)
	}, func(row reject.Row, _ int) {
		if byLine[row.Line] != nil {
			rows, size = append(rows, row), size+len(row.Text)
		}
	})
	if err != nil {
		return nil, nil, err
	}
	if size > maxBytesToCorrect {
		return nil, nil, bad("these lines are too long to be corrected at once")
	}

	for i := range rows {
		if err := editor.Apply(&rows[i], byLine[rows[i].Line]); err != nil {
			return nil, nil, err
		}
		delete(byLine, rows[i].Line)
	}
	for _, edit := range edits {
		if byLine[edit.Line] != nil {
			return nil, nil, bad(fmt.Sprintf("delivery %s has not rejected line %d", delivery, edit.Line))
		}
	}
	return editor, rows, nil
}
