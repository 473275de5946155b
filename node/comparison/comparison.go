package comparison

import (
	"cmp"
	"context"
	"encoding/json"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/storedjson"
)

// Limits of a cell, and of a period, which every node holds in memory.
const (
	minHospitals = 10
	minPatients  = 11 // of each hospital
	maxCells     = 600
)

// Cell has the quartiles of one figure over the hospitals.
type Cell struct {
	Key
	Quartiles [3]float64 `json:"quartiles"`
	// Signs has "<=", ">=" or "?" for a quartile that is only a bound, because some medians are limits.
	Signs [3]string `json:"signs,omitzero"`

	Name     string   `json:"name,omitempty"` // as the hospital itself calls the test
	Own      *float64 `json:"own,omitempty"`
	OwnSign  string   `json:"own_sign,omitempty"`
	Patients int64    `json:"patients,omitempty"` // on whom Own rests
}

// Report is one period's comparison.
type Report struct {
	Period     string    `json:"period,omitempty"`
	ComputedAt time.Time `json:"computed_at,omitzero"`
	Cells      []Cell    `json:"cells"`

	Source  string   `json:"source,omitempty"`
	Periods []string `json:"periods,omitempty"` // all that have been computed
}

// Comparer compares the hospitals of one table.
type Comparer struct {
	Snap   *catalog.Snapshot
	Table  *schema.Table
	Access *access.Store
	Run    planner.Runner
}

// Check refuses a table that cannot be compared, and a principal that does not read all its rows.
func (c Comparer) Check(rights *access.Rights) error {
	if _, ok := measure.Of(c.Snap, c.Table); !ok {
		return measure.ErrUndeclared(c.Snap, c.Table)
	}
	if !c.Table.HasSubject() {
		return errs.New(errs.Meaning, "bad-subject", "table %q has no subject, so its patients cannot be counted",
			c.Table.Name).WithHint("name it with ALTER TABLE ... SET SUBJECT")
	}
	if !rights.ForUpkeep().Table(c.Table).Whole() {
		return errs.New(errs.Denied, "partly-visible", "a comparison needs an owner who reads all of %q", c.Table.Name)
	}
	return rights.CanOn(access.Manage, c.Table)
}

// firstName returns the record with the name under which the table was first compared. Its periods are stored under
// that, so that neither a rebuilt nor a renamed table gets a second version.
func (c Comparer) firstName() catalog.Record {
	r := catalog.Record{Kind: catalog.ComparisonKind, Name: "/" + strconv.Itoa(int(c.Table.ID))}
	r.Body, _ = c.Snap.Records(r.Kind).Get(r.Name)
	r.Body = cmp.Or(r.Body, strings.ToLower(c.Table.Name))
	return r
}

func (c Comparer) prefix() string { return c.firstName().Body + "/" }

// stored returns a period's report. A damaged one is never computed again, since the difference between two reports of
// a period could reveal the figures of one hospital.
func (c Comparer) stored(period string) (r Report, exists bool, _ error) {
	body, exists := c.Snap.Records(catalog.ComparisonKind).Get(c.prefix() + period)
	if err := storedjson.Decode(body, &r, "the comparison of %s", period); err != nil {
		return Report{}, true, errs.As(err).WithHint("choose another period, since each is computed only once")
	}
	return r, exists, nil
}

// Has reports whether a period was computed before the snapshot.
func (c Comparer) Has(period calendar.Period) bool {
	_, ok := c.Snap.Records(catalog.ComparisonKind).Get(c.prefix() + period.String())
	return ok
}

// Compute stores a period's quartiles unless it has some, and returns them. It reads as the context's principal.
func (c Comparer) Compute(ctx context.Context, period calendar.Period) (Report, error) {
	if r, exists, err := c.stored(period.String()); exists {
		return r, err
	}
	figures, err := c.figures(ctx, period, "")
	r := Report{Period: period.String(), ComputedAt: time.Now().UTC().Truncate(time.Second), Cells: pool(figures)}
	if err != nil || len(r.Cells) == 0 {
		return r, err
	}

	body, err := json.Marshal(r)
	if err != nil {
		return r, err
	}
	none := catalog.Record{Kind: catalog.ComparisonKind, Name: c.prefix() + r.Period}
	put := []catalog.Record{{Kind: none.Kind, Name: none.Name, Body: string(body)}, c.firstName()}
	return r, c.Access.Write(ctx, &catalog.WriteRecords{Put: put, Expect: []catalog.Record{none}})
}

// pool keeps the cells with most hospitals.
func pool(figures []figure) (cells []Cell) {
	values := map[Key][]figure{}
	for _, f := range figures {
		values[f.Key] = append(values[f.Key], f)
	}
	for key, all := range values {
		if len(all) < minHospitals {
			continue
		}
		cells = append(cells, newCell(key, all))
	}

	byKey := func(a, b Cell) int {
		return cmp.Or(cmp.Compare(a.Test, b.Test), cmp.Compare(a.Unit, b.Unit), cmp.Compare(b.Figure, a.Figure))
	}
	slices.SortFunc(cells, func(a, b Cell) int { return cmp.Or(len(values[b.Key])-len(values[a.Key]), byKey(a, b)) })
	return slices.SortedFunc(slices.Values(cells[:min(len(cells), maxCells)]), byKey)
}

// newCell computes the quartiles. One is a bound if it changes when the limits are moved as far as they allow.
func newCell(key Key, all []figure) Cell {
	const far = 1e300
	moved := func(sign string, to float64) (values []float64) {
		for _, f := range all {
			if sign != "" && (f.sign == sign || f.sign == "?") {
				f.value = to
			}
			values = append(values, f.value)
		}
		return values
	}
	reported := quartiles(moved("", 0))
	least, most := quartiles(moved("<=", -far)), quartiles(moved(">=", far))

	cell := Cell{Key: key}
	for i, q := range reported {
		cell.Quartiles[i] = key.round(q)
		switch falls, rises := least[i] < q, most[i] > q; {
		case falls && rises:
			cell.Signs[i] = "?"
		case falls:
			cell.Signs[i] = "<="
		case rises:
			cell.Signs[i] = ">="
		}
	}
	return cell
}

// quartiles sorts the values, of which there are at least two.
func quartiles(values []float64) (q [3]float64) {
	slices.Sort(values)
	for i := range q {
		at, between := math.Modf(float64((i+1)*(len(values)-1)) / 4)
		q[i] = values[int(at)] + between*(values[int(at)+1]-values[int(at)])
	}
	return q
}

// round keeps whole percents, and three digits of a median: with two, every sodium would be 140.
func (k Key) round(x float64) float64 {
	if k.Figure != Median {
		return math.Round(x)
	}
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(x, 'e', 2, 64), 64) // it has just been printed
	return rounded
}

// Report returns a period, by default the latest, for a source all of whose rows the caller reads.
func (c Comparer) Report(ctx context.Context, period, source string) (Report, error) {
	rights := c.Access.Rights(ctx)
	view := rights.Table(c.Table)
	if source == "" && view.Readable && len(view.Parts[0].Sources) > 0 {
		source = view.Parts[0].Sources[0]
	}
	own := access.TableView{Parts: []access.Part{{Sources: []string{source}}}}
	isKeeper := rights.CanSource(access.Load, c.Table, source) == nil || rights.CanOn(access.Manage, c.Table) == nil
	if !isKeeper || !view.Covers(own) {
		return Report{}, errs.New(errs.Denied, "access-denied", "a comparison is for its hospital and the stewards")
	}

	var periods []string
	for name := range c.Snap.Records(catalog.ComparisonKind).Prefix(c.prefix()) {
		periods = append(periods, strings.TrimPrefix(name, c.prefix()))
	}
	if period == "" && len(periods) > 0 {
		period = periods[len(periods)-1]
	}
	r, _, err := c.stored(calendar.Canonical(period))
	if err != nil {
		return r, err
	}
	r.Source, r.Periods, r.Cells = source, periods, append([]Cell{}, r.Cells...)
	computed, ok := calendar.Parse(r.Period)
	if !ok || source == "" {
		return r, nil
	}

	// A hospital need not be able to read the table that maps its tests.
	figures, err := c.figures(access.WithPrincipal(ctx, access.Unrestricted(rights.Principal().Name)), computed, source)
	for _, f := range figures {
		if at := slices.IndexFunc(r.Cells, func(cell Cell) bool { return cell.Key == f.Key }); at >= 0 {
			r.Cells[at].Name, r.Cells[at].Own = f.name, new(f.round(f.value))
			r.Cells[at].OwnSign, r.Cells[at].Patients = f.sign, f.patients
		}
	}
	return r, err
}
