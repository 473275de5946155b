package ingest

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// answerFromPeriod gives doubtful dates the one format that puts them into the delivery's period. If it
// reports true, the file must be examined again.
func (ld *load) answerFromPeriod(t *infer.Target) (answered bool) {
	period, dated := calendar.Parse(ld.req.Period)
	if !dated || ld.answered || ld.req.part != nil {
		return false
	}
	for _, q := range t.Questions {
		if format := q.Within(period.First(), period.End()); format != nil {
			ld.input.Usual.DateFormats[strings.ToLower(q.Column)] = format.String()
			ld.answered = true
			ld.memory.Notes = append(ld.memory.Notes, fmt.Sprintf("column %q was read with date_format=%s, which "+
				"alone puts its dates into the period", q.Column, format))
		}
	}
	return ld.answered
}

// answerFromRecord reads two-digit years as the source's earlier files were read, although files with four digits have
// come since. If it reports true, the file must be examined again.
func (ld *load) answerFromRecord(t *infer.Target) bool {
	o, usual := &ld.input.Options, ld.input.Usual.DateFormats
	if ld.req.part != nil || o.DateFormat+o.TimestampFormat+o.DateFormats != "" {
		return false
	}

	answered := false
	for _, q := range t.Questions {
		column := strings.ToLower(q.Column)
		if format := ld.memory.EarlierAnswer(q); format != "" && usual[column] == "" {
			usual[column], answered = format, true
			ld.memory.Notes = append(ld.memory.Notes, fmt.Sprintf("column %q was read with date_format=%s, as this "+
				"source's record says", q.Column, format))
		}
	}
	return answered
}

// firstQuestion returns the refusal of a file that can be read in two ways, or nil.
func (ld *load) firstQuestion(file *dialect.File, t *infer.Target) error {
	if err := cmp.Or(ld.askOfHeadings(file), ld.checkTestsAgree(file, t)); err != nil {
		return err
	}
	for _, q := range t.Questions {
		// Such dates are never misread: a typed column rejects them, and only in a series does text do harm.
		if q.ShortYears && (!q.New || ld.req.Source == "") {
			continue
		}
		// No answer would give births their century.
		if q.Optional || q.ShortYears && q.ReachesBeyond(time.Now().AddDate(5, 0, 0)) {
			continue
		}
		e := q.Refusal(&ld.req.Options.Options)
		if t.Version == 0 {
			e.Hint += fmt.Sprintf(" (template=%s:VARCHAR keeps the column as text)", q.Column)
		}
		return e
	}
	if t.Version == 0 && len(t.Unconfirmed) > 0 { // in a table that exists, the file waits for a steward
		return t.Unconfirmed[0].Refusal(&ld.req.Options.Options)
	}
	return nil
}

// beginRounding lets an inferred table take computed values such as 6.699999999999999, unless the sender has declared
// places=exact. If it reports true, the file must be examined again.
func (ld *load) beginRounding(t *infer.Target) bool {
	isDecided := ld.input.Options.Places != "" || ld.input.RoundPlaces || ld.req.recoversRejects()
	if !t.NeedsRounding || !t.Table.Inferred || isDecided {
		return false
	}
	ld.input.RoundPlaces = true
	return true
}

func (ld *load) askOfHeadings(file *dialect.File) error {
	table, exists := ld.snapshot().Table(ld.req.Table)
	if !exists || ld.amended != nil {
		return nil
	}
	moved := infer.MovedHeadings(table, file)
	if len(moved) == 0 {
		return nil
	}

	reading := func(column func(infer.MovedHeading) string) infer.Reading {
		columns := ld.req.Options.Columns.Over(nil)
		for _, h := range moved {
			columns[h.Numbered] = new(column(h))
		}
		return infer.Reading{Option: "columns", Value: columns.String()}
	}
	byNeighbor := reading(func(h infer.MovedHeading) string { return h.ByNeighbor })
	byPosition := reading(func(h infer.MovedHeading) string { return h.ByPosition })
	first := moved[0]
	byNeighbor.Effect = fmt.Sprintf("it belongs to %q, and fills column %q", first.Neighbor, first.ByNeighbor)
	byPosition.Effect = fmt.Sprintf("it keeps its position, and fills column %q", first.ByPosition)
	return infer.Ask(fmt.Sprintf("the repeated heading %q follows %q, unlike its column in the table",
		first.Numbered, first.Neighbor), byNeighbor, byPosition)
}

// duplicateDespite spares the sender a question about a file that is loaded already, and only has its layout declared
// this time. It returns other errors unchanged.
func (ld *load) duplicateDespite(ctx context.Context, t *schema.Table, refusal error) (*Receipt, error) {
	if e := errs.As(refusal); t == nil || e == nil || e.Code != errcode.AmbiguousFile || ld.req.Rehearse {
		return nil, refusal
	}
	file, err := ld.openSpool(ctx)
	if err != nil {
		return nil, err
	}
	defer file.Close()

	for _, d := range ld.snapshot().FindBytes(t.ID, ld.req.slot(), ld.sha) {
		before, err := ld.writer.Receipts().Read(ctx, d)
		if err == nil && d.Removed == 0 && ld.heals == nil && ld.restatesLayout(file, d, before) {
			return ld.confirmDuplicate(ctx, d, t.Name)
		}
	}
	return nil, refusal
}
