package supersede

import (
	"cmp"
	"encoding/json"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/assaydb/assay/ingest/calendar"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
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
	spans   spans
	changed bool
}

func (f *footprint) add(s span) {
	if f.dated && !f.spans.covers(s) {
		f.spans, f.changed = f.spans.with(s), true
	}
}

// addDates adds the periods of a temporal column.
func (f *footprint) addDates(v *batch.Vector) {
	const secondsPerDay = 24 * 60 * 60
	for row := 0; row < v.Len && f.dated; row++ {
		day := dayAt(v, row)
		if isOwn := f.own[0] <= day && day < f.own[1]; !isOwn && !v.IsNull(row) && !f.spans.covers(span{day, day + 1}) {
			p := calendar.Containing(time.Unix(day*secondsPerDay, 0).UTC(), f.period.Unit())
			f.add(spanOf(p, p))
		}
	}
}

func (f *footprint) reaches(o *footprint) bool {
	return !f.dated || !o.dated || f.near.meets(o.spans) || f.spans.meets(o.spans)
}

// footprints are those of one source.
type footprints struct {
	snap     *catalog.Snapshot
	table    *schema.Table
	byPeriod map[string]*footprint
}

func (all *footprints) of(d *catalog.Delivery) *footprint {
	if f := all.byPeriod[d.Period]; f != nil {
		return f
	}

	f := &footprint{name: d.Source + "\n" + d.Period, near: spans{{math.MinInt64, math.MaxInt64}}}
	if f.period, f.dated = calendar.Parse(d.Period); f.dated {
		stored, _ := all.snap.Document(catalog.FootprintKind, all.table.ID, f.name)
		_ = json.Unmarshal([]byte(stored.Body), &f.spans) // a slot that keeps to its period has none
		f.own = spanOf(f.period, f.period)
		f.spans = f.spans.with(f.own)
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

func (all *footprints) changed() (docs []catalog.Document) {
	for _, period := range slices.Sorted(maps.Keys(all.byPeriod)) {
		if f := all.byPeriod[period]; f.changed {
			body, _ := json.Marshal(f.spans) // cannot fail for numbers
			docs = append(docs, catalog.Document{Name: f.name, Body: string(body)})
		}
	}
	return docs
}
