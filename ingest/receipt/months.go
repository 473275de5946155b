package receipt

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/ingest/supersede"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// Month is one delivery of a file with several months.
type Month struct {
	Period     string    `json:"period"`
	DeliveryID schema.ID `json:"delivery_id"`
	Accepted   int64     `json:"accepted"`
	Rejected   int64     `json:"rejected"`
	State      string    `json:"state,omitempty"`
	Results    *Results  `json:"results,omitempty"`
}

// SumOfMonths returns the receipt of a file with several months. It names the first held month, or else the latest
// one, and has the counts and warnings of all. months is in calendar order, and not empty.
func SumOfMonths(months []*Receipt) *Receipt {
	main := months[len(months)-1]
	if i := slices.IndexFunc(months, func(r *Receipt) bool { return r.State == StateHeld }); i >= 0 {
		main = months[i]
	}
	sum := *main
	sum.Cut, sum.Results, sum.Columns = nil, nil, slices.Clone(main.Columns)
	isNew := slices.ContainsFunc(months, func(r *Receipt) bool { return !r.Duplicate })
	for _, r := range months {
		results := r.Results
		if results != nil && isNew && r.Duplicate && r.State != StateHeld {
			results = results.sentAgain()
		}
		sum.Months = append(sum.Months, Month{
			Period: r.Period, DeliveryID: r.DeliveryID, Accepted: r.Accepted, Rejected: r.Rejected, State: r.State,
			Results: results,
		})
		if results != nil {
			sum.Results = cmp.Or(sum.Results, &Results{})
			sum.Results.add(results)
		}
		if r != main {
			sum.addMonth(r)
		}
	}
	return &sum
}

// sentAgain returns what a month does when it comes a second time. Its stored receipt tells of the first.
func (r *Results) sentAgain() *Results {
	again := *r
	again.Counts = supersede.Counts{
		Unchanged: r.New + r.Unchanged + r.Amended + r.Withdrawn, Outdated: r.Outdated, Repeated: r.Repeated,
	}
	return &again
}

func (r *Results) add(later *Results) {
	r.Add(later.Counts)
	r.Reach = later.Reach
	r.From = cmp.Or(r.From, later.From)
	r.To = later.To
	r.Periods = slices.Compact(slices.Sorted(slices.Values(append(r.Periods, later.Periods...))))
	r.Periods = append([]string{}, r.Periods...)
}

// addMonth adds the NULLs of another month, and widens the range to its numbers.
func (c *Column) addMonth(o Column) {
	number := func(text string) float64 {
		x, _ := strconv.ParseFloat(text, 64) // a receipt has printed it
		return x
	}
	c.Nulls += o.Nulls
	if o.Min != "" && (c.Min == "" || number(o.Min) < number(c.Min)) {
		c.Min = o.Min
	}
	if o.Max != "" && (c.Max == "" || number(o.Max) > number(c.Max)) {
		c.Max = o.Max
	}
}

func (r *Receipt) addMonth(o *Receipt) {
	r.RecordsIn += o.RecordsIn
	r.WideLines += o.WideLines
	r.Accepted += o.Accepted
	r.Rejected += o.Rejected
	r.RejectLines += o.RejectLines
	r.Excluded += o.Excluded
	r.Deleted += o.Deleted
	r.Duplicate = r.Duplicate && o.Duplicate
	r.CatalogIndex = max(r.CatalogIndex, o.CatalogIndex)
	if o.SHA256 == r.SHA256 { // each month has counted the lines of the other months as skipped
		r.Ledger.Accepted += o.Ledger.Accepted
		r.Ledger.Rejected += o.Ledger.Rejected
		r.Ledger.Skipped -= o.Ledger.Accepted + o.Ledger.Rejected
	}

	for i, c := range r.Columns {
		if at := slices.IndexFunc(o.Columns, func(other Column) bool { return other.Name == c.Name }); at >= 0 {
			r.Columns[i].addMonth(o.Columns[at])
		}
	}
	r.Segments = append(r.Segments, o.Segments...)
	r.Findings = slices.Concat(r.Findings, o.Findings)
	r.Losses = append(r.Losses, o.Losses...)
	r.Problems = append(r.Problems, o.Problems...)
	r.FirstRejects = append(r.FirstRejects, o.FirstRejects...)
	r.FirstRejects = r.FirstRejects[:min(len(r.FirstRejects), reject.MaxFirst)]
	if r.State == StateHeld && o.State != StateHeld {
		r.Notes = append(r.Notes, o.Period+": this month is not held, and needs no approval")
	}
	if o.Results != nil && o.Results.StillDeleted > 0 {
		r.Notes = append(r.Notes, o.Period+": "+DescribeStillDeleted(o.Results.StillDeleted))
	}
	if o.Excluded > 0 {
		r.Notes = append(r.Notes, o.Period+": "+DescribeExcluded(o.Excluded, "record"))
	}
	for _, warning := range o.Warnings {
		if !slices.Contains(r.Warnings, warning) {
			r.Warn("%s: %s", o.Period, warning)
		}
	}
	if o.Rejected > 0 && !o.Rehearsal {
		r.Warn("%s: correct its %s in delivery %s", o.Period, plural.Count(o.Rejected, "reject"), o.DeliveryID)
	}
}
