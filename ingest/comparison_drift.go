package ingest

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/assaydb/assay/ingest/calendar"
	"github.com/assaydb/assay/ingest/drift"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// Limits on what the checks per test read of a source's past. Most loads need only the nearest period.
const (
	maxPastDeliveries = 36
	maxPastScans      = 3         // deliveries without a stored summary, whose rows are read instead
	maxPastRows       = 4_000_000 // of one such delivery
)

// compareTests compares each test of the delivery with the nearest period of its source that has the test. It returns
// the nearest period too.
func (c *conversion) compareTests(
	ctx context.Context, snap *catalog.Snapshot, r *Receipt,
) (found []receipt.Difference, nearest *receipt.Comparison) {
	if c.tests = c.totals.Tests.Summary(); c.tests == nil {
		return nil, nil
	}
	if c.tests.Overflow {
		r.Warn("the file has more than %d pairs of test and unit; the others were not checked", drift.MaxSeries)
	}

	past := &pastTests{loader: c.ld.loader, snap: snap, columns: c.tests.Columns}
	periods, judge := c.otherPeriods(snap, r), drift.NewJudge(c.tests)
	if len(periods) > 0 {
		nearest = &receipt.Comparison{Delivery: periods[0][0].ID, Period: periods[0][0].Period, Rows: stored.AcceptedRows(periods[0])}
	}
	for _, earlier := range c.rehearsedTests(r, periods) {
		judge.Compare(earlier.receipt.Period, []*drift.Summary{earlier.tests})
		nearest = cmp.Or(nearest, &receipt.Comparison{Period: earlier.receipt.Period, Rows: earlier.receipt.Accepted})
	}
	for _, deliveries := range periods {
		if judge.Settled() {
			break
		}
		summaries, err := past.summaries(ctx, deliveries)
		if err != nil {
			c.ld.loader.cfg.Logger.Warn("cannot compare the tests of a delivery", "delivery", c.ld.id, "error", err)
			r.Warn("the tests were not compared with period %s, which could not be read", deliveries[0].Period)
		}
		judge.Compare(deliveries[0].Period, summaries)
	}

	for _, f := range judge.Findings() {
		found = append(found, describeFinding(f, c.target.Table, c.tests.Columns))
	}
	return found, nearest
}

// otherPeriods groups the source's live deliveries by period, without those that this one replaces. The nearest period
// is first, whether earlier or later, since months are not always sent in order. Other names follow, the latest first.
func (c *conversion) otherPeriods(snap *catalog.Snapshot, r *Receipt) (periods [][]*catalog.Delivery) {
	type candidate struct {
		*catalog.Delivery
		distance time.Duration
	}
	own, dated := calendar.Parse(r.Period)
	replaces := c.ld.req.replaces() && c.ld.req.Amends.IsZero()

	var all []candidate
	for d := range snap.Deliveries(c.target.Table.ID) {
		if d.Source != r.Source || !d.LiveAt(snap.Index()) || d.Accepted == 0 {
			continue
		}
		distance := time.Duration(math.MaxInt64)
		switch p, ok := calendar.Parse(d.Period); {
		case calendar.Same(d.Period, r.Period):
			if distance = -1; replaces {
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
		} else if len(periods) < maxPeriodsBack {
			periods = append(periods, []*catalog.Delivery{d.Delivery})
		}
	}
	return periods
}

// pastTests reads the summaries of stored deliveries.
type pastTests struct {
	loader  *Loader
	snap    *catalog.Snapshot
	columns drift.Columns
	scans   int
}

// summaries returns those that it could read, and the first error.
func (p *pastTests) summaries(ctx context.Context, deliveries []*catalog.Delivery) (all []*drift.Summary, err error) {
	for _, d := range deliveries {
		s, failure := p.summary(ctx, d)
		if err = cmp.Or(err, failure); s != nil {
			all = append(all, s)
		}
	}
	return all, err
}

// summary reads the rows of a delivery that has none: it is older than the declaration, or was rewritten since.
func (p *pastTests) summary(ctx context.Context, d *catalog.Delivery) (*drift.Summary, error) {
	f, err := p.loader.receipts().OpenFile(ctx, d, receipt.FileName)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	var stored struct {
		Tests *drift.Summary `json:"test_summary"`
	}
	if err := json.NewDecoder(f).Decode(&stored); err != nil {
		return nil, err
	}
	if stored.Tests != nil && stored.Tests.Columns == p.columns {
		return stored.Tests, nil
	}

	if p.scans++; p.scans > maxPastScans {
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
			read.Columns, ids = append(read.Columns, table.Columns[table.ColumnByID(id)]), append(ids, id)
		}
	}

	profile := drift.NewProfile(read, p.columns)
	if profile == nil {
		return nil, nil
	}
	if err := p.loader.rows().Read(ctx, table, ids, stored.LiveSegments(p.snap, d, maxPastRows), profile.Add); err != nil {
		return nil, err
	}
	return profile.Summary(), nil
}

func describeFinding(f drift.Finding, t *schema.Table, columns drift.Columns) receipt.Difference {
	d := receipt.Difference{Test: f.Now.Test, Period: f.Period}
	if f.NewUnit() {
		d.Check, d.Column = "unit", t.Columns[t.ColumnByID(columns.Unit)].Name
		d.Before, d.Now = f.Before.Unit, f.Now.Unit
		d.Text = fmt.Sprintf("test %q has %s, and had %s before", d.Test, unitInWords(d.Now), unitInWords(d.Before))
		return d
	}

	d.Check, d.Column = "median", t.Columns[t.ColumnByID(columns.Value)].Name
	d.Before, d.Now = fourDigits(f.Before.Quartiles[1]), fourDigits(f.Now.Quartiles[1])
	d.Text = fmt.Sprintf("test %q has a median of %s, and had %s before", d.Test, d.Now, d.Before)
	if f.Now.Unit != "" {
		d.Text += fmt.Sprintf(", though its unit is still %q", f.Now.Unit)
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
