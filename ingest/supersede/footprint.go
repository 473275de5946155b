package supersede

import (
	"cmp"
	"encoding/json"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/storedjson"
)

// The footprint of a slot is its own period, those in which its rows are dated, and those whose results it supersedes.
// A change looks at every slot whose footprint meets its own, or comes within the table's reach of its period. So if
// June amends a result of January, both a late January and a second amendment in December find June's version.

// span is the days from the first up to the second, counted from 1970.
type span [2]int64

func spanOf(first, last calendar.Period) span {
	return span{schema.DayOf(first.First().UnixMicro()), schema.DayOf(last.End().UnixMicro())}
}

// spans are ascending, and do not touch each other.
type spans []span

// maxSpans bounds a footprint. Beyond it, the earliest gap is filled.
const maxSpans = 64

func (s spans) covers(o span) bool {
	return slices.ContainsFunc(s, func(x span) bool { return x[0] <= o[0] && o[1] <= x[1] })
}

func (s spans) meets(others spans) bool {
	return slices.ContainsFunc(s, func(x span) bool {
		return slices.ContainsFunc(others, func(o span) bool { return x[0] < o[1] && o[0] < x[1] })
	})
}

func (s spans) with(o span) (out spans) {
	for _, x := range s {
		if x[1] < o[0] || o[1] < x[0] {
			out = append(out, x)
		} else {
			o = span{min(x[0], o[0]), max(x[1], o[1])}
		}
	}
	out = append(out, o)
	slices.SortFunc(out, func(a, b span) int { return cmp.Compare(a[0], b[0]) })
	if len(out) > maxSpans {
		out[1][0] = out[0][0]
		return out[1:]
	}
	return out
}

type footprint struct {
	name    string // of its document
	period  calendar.Period
	dated   bool // it has a calendar period; any other slot is within reach of all
	own     span
	near    spans // the periods within reach
	changed bool
	storedFootprint
}

type storedFootprint struct {
	Spans spans `json:"spans,omitempty"`
	// Reassigned has the load times of the deliveries in which a key has changed or lost its patient. Their superseded
	// rows must be read, since they tell what their successors do not.
	Reassigned []int64 `json:"reassigned,omitempty"`
}

func (f *footprint) add(s span) {
	if f.dated && !f.Spans.covers(s) {
		f.Spans, f.changed = f.Spans.with(s), true
	}
}

// addDates adds the periods of a temporal column.
func (f *footprint) addDates(v *batch.Vector) {
	const secondsPerDay = 24 * 60 * 60
	for row := 0; row < v.Len && f.dated; row++ {
		day := dayAt(v, row)
		if isOwn := f.own[0] <= day && day < f.own[1]; !isOwn && !v.IsNull(row) && !f.Spans.covers(span{day, day + 1}) {
			p := calendar.Containing(time.Unix(day*secondsPerDay, 0).UTC(), f.period.Unit())
			f.add(spanOf(p, p))
		}
	}
}

func (f *footprint) reaches(o *footprint) bool {
	return !f.dated || !o.dated || f.near.meets(o.Spans) || f.Spans.meets(o.Spans)
}

// footprints are those of one source.
type footprints struct {
	snap     *catalog.Snapshot
	table    *schema.Table
	byPeriod map[string]*footprint
	damage   error // of a document that could not be read
}

func (all *footprints) of(d *catalog.Delivery) *footprint {
	if f := all.byPeriod[d.Period]; f != nil {
		return f
	}

	f := &footprint{name: d.Source + "\n" + d.Period, near: spans{{math.MinInt64, math.MaxInt64}}}
	stored, _ := all.snap.Document(catalog.FootprintKind, all.table.ID, f.name)
	// A slot that keeps to its period has no document.
	err := storedjson.Decode(stored.Body, &f.storedFootprint, "the record of what period %q has amended", d.Period)
	if err != nil {
		all.damage = errs.As(err).WithHint("ask a steward to drop the table's key and add it again")
		f.storedFootprint = storedFootprint{}
		f.changed = true
	}
	if f.period, f.dated = calendar.Parse(d.Period); f.dated {
		f.own = spanOf(f.period, f.period)
		f.Spans = f.Spans.with(f.own)
		if reach := all.table.Key.Reach; reach != schema.ReachAll {
			f.near = spans{spanOf(f.period.Add(-reach), f.period.Add(reach))}
		}
	}
	if all.byPeriod == nil {
		all.byPeriod = map[string]*footprint{}
	}
	all.byPeriod[d.Period] = f
	return f
}

func (all *footprints) isReassigned(d *catalog.Delivery) bool {
	return slices.Contains(all.of(d).Reassigned, d.LoadedAt)
}

// IsReassigned reports whether a key of a delivery may name another patient in another delivery.
func IsReassigned(snap *catalog.Snapshot, t *schema.Table, d *catalog.Delivery) bool {
	all := footprints{snap: snap, table: t}
	return all.isReassigned(d) || all.damage != nil
}

func (all *footprints) markReassigned(d *catalog.Delivery) {
	if f := all.of(d); !all.isReassigned(d) {
		f.Reassigned, f.changed = append(f.Reassigned, d.LoadedAt), true
	}
}

func (all *footprints) changed() (docs []catalog.Document) {
	for _, period := range slices.Sorted(maps.Keys(all.byPeriod)) {
		if f := all.byPeriod[period]; f.changed {
			body, _ := json.Marshal(f.storedFootprint) // cannot fail for numbers
			docs = append(docs, catalog.Document{Name: f.name, Body: string(body)})
		}
	}
	return docs
}
