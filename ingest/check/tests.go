package check

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/assaydb/assay/ingest/drift"
	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/schema"
)

// Limits on what the checks per test read of a source's past. Most loads need only the nearest period.
const (
	maxPastDeliveries = 36
	maxPastScans      = 3         // deliveries without a stored summary, whose rows are read instead
	maxPastRows       = 4_000_000 // of one such delivery
)

// compareTests compares each test of the file with the nearest period of its source that has the test. It also returns
// the nearest period of all, as a Comparison without differences.
func (f *File) compareTests(
	ctx context.Context, r *receipt.Receipt,
) (found []receipt.Difference, nearest *receipt.Comparison) {
	if f.Tests == nil {
		return nil, nil
	}
	if f.Tests.Overflow {
		r.Warn("the file has more than %d pairs of test and unit; the others were not checked", drift.MaxSeries)
	}

	past := &pastTests{receipts: f.Receipts, snap: f.Snapshot, columns: f.Tests.Columns}
	periods := f.otherPeriods(r)
	judge := drift.NewJudge(f.Tests)
	if len(periods) > 0 {
		nearest = &receipt.Comparison{
			Delivery: periods[0][0].ID, Period: periods[0][0].Period, Rows: stored.AcceptedRows(periods[0]),
		}
	}
	for _, earlier := range f.rehearsedTests(r, periods) {
		judge.Compare(earlier.receipt.Period, []*drift.Summary{earlier.tests})
		nearest = cmp.Or(nearest, &receipt.Comparison{Period: earlier.receipt.Period, Rows: earlier.receipt.Accepted})
	}
	for _, deliveries := range periods {
		if judge.Settled() {
			break
		}
		past.wanted = judge.OpenTests()
		summaries, err := past.summaries(ctx, deliveries)
		if err != nil {
			f.Logger.Warn("cannot compare the tests of a delivery", "delivery", r.DeliveryID, "error", err)
			r.Warn("the tests were not compared with period %s, which could not be read", deliveries[0].Period)
		}
		judge.Compare(deliveries[0].Period, summaries)
	}

	for _, change := range judge.Changes() {
		if change.NewUnit() { // a rare unit may return after more periods than are compared
			f.Approvals.Cover(fmt.Sprintf("unit %q", change.Before.Key))
			if f.Approvals.Cover(fmt.Sprintf("unit %q", change.Now.Key)) {
				continue
			}
		}
		found = append(found, f.describeChange(change))
	}
	if fresh := judge.NewTests(); len(fresh) > 0 {
		found = append(found, f.describeNewTests(ctx, r, fresh))
	}
	return found, nearest
}

// otherPeriods groups the source's live deliveries by period, except for the deliveries that the file replaces. The
// nearest period is first, whether earlier or later, since months are not always sent in order. Periods that are not
// calendar periods follow, the latest first.
func (f *File) otherPeriods(r *receipt.Receipt) (periods [][]*catalog.Delivery) {
	type candidate struct {
		*catalog.Delivery
		distance time.Duration
	}
	own, dated := calendar.Parse(r.Period)
	replaces := f.Replaces && !f.Corrects

	var all []candidate
	for d := range f.Snapshot.DeliveriesOf(f.Table.ID, r.Source) {
		if !d.LiveAt(f.Snapshot.Index()) || d.Accepted == 0 {
			continue
		}
		distance := time.Duration(math.MaxInt64)
		switch p, ok := calendar.Parse(d.Period); {
		case calendar.Same(d.Period, r.Period):
			distance = -1
			if replaces {
				continue
			}
		case ok && dated && p.First().Before(own.First()):
			distance = max(own.First().Sub(p.End()), 0)
		case ok && dated:
			distance = max(p.First().Sub(own.End()), 0) | 1 // of two neighbors, the earlier one wins
		}
		all = append(all, candidate{new(*d), distance})
	}
	slices.SortStableFunc(all, func(a, b candidate) int { return cmp.Compare(a.distance, b.distance) })

	for _, d := range all[:min(len(all), maxPastDeliveries)] {
		at := slices.IndexFunc(periods, func(p []*catalog.Delivery) bool { return p[0].Period == d.Period })
		if at >= 0 {
			periods[at] = append(periods[at], d.Delivery)
		} else if len(periods) < MaxPeriodsBack {
			periods = append(periods, []*catalog.Delivery{d.Delivery})
		}
	}
	return periods
}

// pastTests reads the summaries of stored deliveries.
type pastTests struct {
	receipts receipt.Reader
	snap     *catalog.Snapshot
	columns  drift.Columns
	wanted   map[string]bool // see receipt.Reader.Tests
	scans    int
}

// summaries returns the summaries that it could read, and the first error.
func (p *pastTests) summaries(ctx context.Context, deliveries []*catalog.Delivery) (all []*drift.Summary, err error) {
	for _, d := range deliveries {
		s, failure := p.summary(ctx, d)
		if err = cmp.Or(err, failure); s != nil {
			all = append(all, s)
		}
	}
	return all, err
}

// summary returns the summary in a delivery's receipt file. If the delivery is older than the table's declaration of
// tests, or was rewritten since, it has none, and its rows are read instead.
func (p *pastTests) summary(ctx context.Context, d *catalog.Delivery) (*drift.Summary, error) {
	tests, err := p.receipts.Tests(ctx, d, p.wanted)
	if err != nil || tests != nil && tests.Columns == p.columns {
		return tests, err
	}

	p.scans++
	if p.scans > maxPastScans {
		return nil, nil
	}
	return p.scan(ctx, d)
}

func (p *pastTests) scan(ctx context.Context, d *catalog.Delivery) (*drift.Summary, error) {
	table, _ := p.snap.TableByID(d.Table)
	read := &schema.Table{}
	var ids []uint32
	for _, id := range []uint32{p.columns.Test, p.columns.Value, p.columns.Unit} {
		if table != nil && table.ColumnByID(id) >= 0 {
			read.Columns = append(read.Columns, table.Columns[table.ColumnByID(id)])
			ids = append(ids, id)
		}
	}

	profile := drift.NewProfile(read, p.columns)
	if profile == nil {
		return nil, nil
	}
	reader := stored.Rows{Store: p.receipts.Store}
	if err := reader.Read(ctx, table, ids, stored.LiveSegments(p.snap, d, maxPastRows), profile.Add); err != nil {
		return nil, err
	}
	return profile.Summary(), nil
}

// describeChange leaves the Kind empty for a median that a few patients could have moved.
func (f *File) describeChange(c drift.Change) receipt.Difference {
	t, columns := f.Table, f.Tests.Columns
	d := receipt.Difference{Test: c.Now.Test, Period: c.Period}
	if c.NewUnit() {
		d.Kind, d.Check = finding.ChangedUnit, "unit"
		d.Column = t.Columns[t.ColumnByID(columns.Unit)].Name
		d.Before, d.Now = c.Before.Unit, c.Now.Unit
		d.Text = fmt.Sprintf("test %q has %s, and had %s before", d.Test, unitInWords(d.Now), unitInWords(d.Before))
		return d
	}

	if c.SuggestsUnit(f.Roles.hasFewPatients()) {
		d.Kind = finding.ChangedUnit
	}
	d.Check = "median"
	d.Column = t.Columns[t.ColumnByID(columns.Value)].Name
	d.Before, d.Now = fourDigits(c.Before.Quartiles[1]), fourDigits(c.Now.Quartiles[1])
	d.Text = fmt.Sprintf("test %q has a median of %s, and had %s before", d.Test, d.Now, d.Before)
	if c.Now.Unit != "" {
		d.Text += fmt.Sprintf(", though its unit is still %q", c.Now.Unit)
	}
	return d
}

func unitInWords(unit string) string {
	if unit == "" {
		return "no unit"
	}
	return "the unit " + strconv.Quote(unit)
}

func fourDigits(x float32) string {
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(float64(x), 'e', 3, 32), 64) // it has just been printed
	return strconv.FormatFloat(rounded, 'f', -1, 64)
}
