package ingest

import (
	"context"
	"fmt"
	"strings"

	"github.com/assaydb/assay/ingest/coverage"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/slots"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/errs"
)

// takesMonthsFromDates reports whether a file lacks its period, and its table has a column that can tell it.
func (l *Loader) takesMonthsFromDates(ctx context.Context, req *Request) bool {
	t, exists := l.cfg.Catalog.Snapshot().Table(req.Table)
	return exists && l.lacksPeriod(ctx, req) && len(slots.DatingColumns(t, make([]int, len(t.Columns)))) > 0
}

// lacksPeriod reports whether a hospital's file names no period, although its table is filled period by period. As one
// delivery it counts for no month.
func (l *Loader) lacksPeriod(ctx context.Context, req *Request) bool {
	if req.Source == "" || req.Period != "" || !req.Amends.IsZero() || req.part != nil {
		return false
	}
	snap := l.cfg.Catalog.Snapshot()
	t, exists := snap.Table(req.Table)
	if !exists || t.Reference || l.writer.Caller(ctx).Load(req.Table, req.Source, req.Amends) != nil {
		return false
	}

	m, _ := measure.Of(snap, t)
	expected, _ := coverage.Of(snap, t)
	isPeriodic := m.Time != "" && t.HasKey() || expected != nil
	for _, d := range snap.LiveDeliveries(t.ID, req.Source) {
		p, isDated := calendar.Parse(d.Period)
		if isOtherSeries := d.Period == "" || isDated && p.Unit() != calendar.Month; isOtherSeries {
			return false // its rows would count beside those of the months
		}
		isPeriodic = isPeriodic || isDated
	}
	return isPeriodic && !l.isRolling(ctx, req)
}

// loadParts is LoadSplit for a caller that expects one receipt. It lists the months if there are several.
func (l *Loader) loadParts(ctx context.Context, req *Request, opts *SplitOptions) (*Receipt, error) {
	split, err := l.LoadSplit(ctx, req, opts)
	if split == nil {
		return nil, err
	}
	var months []*Receipt
	var periods []string
	for _, f := range split.Files {
		if f.Receipt != nil {
			months, periods = append(months, f.Receipt), append(periods, f.Part.Period)
		}
	}

	switch e := errs.As(err); {
	case e != nil && len(months) > 0 && !req.Rehearse:
		e.Detail += fmt.Sprintf("\nnote: the file's rows of %s have been received", strings.Join(periods, ", "))
		return nil, err
	case e != nil && e.Code == "no-period" && len(split.Files) == 1:
		return nil, e.WithHint("give it with period=, or declare how dates are written with date_format=")
	case err != nil:
		return nil, err
	case len(months) == 0:
		return nil, errs.New(errs.Invalid, "empty-file", "every part of the file is left out")
	case len(months) == 1:
		return months[0], nil
	}
	return receipt.SumOfMonths(months), nil
}
