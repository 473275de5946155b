package sorting

import (
	"sync"
	"sync/atomic"

	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
)

// maxBoundKeys is the number of keys that are compared with the bound. Rows that tie in all of them are kept.
const maxBoundKeys = 8

func (o rowOrder) boundKeys(fields []batch.Field) (keys []expr.OrderKey) {
	for _, k := range o[:min(len(o), maxBoundKeys)] {
		column := &expr.Column{Index: k.Column, Typ: fields[k.Column].Type}
		keys = append(keys, expr.OrderKey{Expr: column, Desc: k.Desc})
	}
	return keys
}

// topBound is the row after which no row can be within the limit of a top-N. The workers share it, and it only ever
// moves forward. It has two sources: a worker that trims its rows knows a bound with all tie-breakers, and the leaders,
// which copy only a key or two, are cheap enough to follow the rows of all workers as they come.
type topBound struct {
	keys  []expr.OrderKey // see Order
	scans []*scan.TopN    // are told each new bound

	cond atomic.Pointer[expr.Expr] // selects the rows that are not beyond the bound; nil until there is one

	mu     sync.Mutex
	values []schema.Value // of the leading keys

	limit, ties int // of the leaders; there are none if limit is 0
	once        sync.Once
	leaders     *keyLimit
}

const (
	maxFollowed    = 1 << 18 // more would keep the workers waiting for each other
	bytesPerLeader = 2 * sortBytesPerRow
)

// followLeaders turns the leaders on, if they are few or there is memory for them.
func (t *topBound) followLeaders(limit int64, ties int, reserve func(bytes int64) bool) {
	if limit <= operator.MaxPushedLimit || len(t.scans) > 0 && limit <= maxFollowed && reserve(limit*bytesPerLeader) {
		t.limit, t.ties = int(limit), ties
	}
}

// observe counts the listed rows among the leaders; nil means all. Without scans, a tight bound saves too little.
func (t *topBound) observe(b *batch.Batch, rows []int32) {
	if len(t.scans) == 0 || t.limit == 0 || rows != nil && len(rows) == 0 {
		return
	}
	if rows == nil {
		rows = operator.AllRows(b.Len)
	}
	t.once.Do(func() { t.leaders = newKeyLimit(t.decidingKeys(b), t.limit) })
	keys := t.leaders.copyKeys(func(column int) *batch.Vector { return b.Cols[column].Gather(rows) })

	t.mu.Lock()
	values := t.leaders.add(keys)
	t.mu.Unlock()
	if values != nil {
		t.tighten(values, true)
	}
}

// fewValues is the size of a dictionary up to which its column is taken to leave many ties.
const fewValues = 1024

// decidingKeys returns the leading keys up to the first that has many values, judging by one batch.
func (t *topBound) decidingKeys(b *batch.Batch) (keys []operator.OrderKey) {
	for _, k := range t.keys {
		column := expr.Columns(k.Expr)[0]
		keys = append(keys, operator.OrderKey{Column: column, Desc: k.Desc})
		v := b.Cols[column]
		few := v.Type.Kind == schema.Boolean || v.Enc == batch.Const ||
			v.Enc == batch.Dict && v.Dict.Values.Len <= fewValues
		if !few || len(keys) == t.ties {
			break
		}
	}
	return keys
}

// tighten admits only rows whose leading keys sort before the values or, with orEqual, not after them.
func (t *topBound) tighten(values []schema.Value, orEqual bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.improvedBy(values, orEqual) {
		return
	}

	// The scans come first. Workers that know the bound drop their rows without taking the lock. If this one lost its
	// core before it had told the scans, the others would read the whole table meanwhile.
	t.values = values
	for _, s := range t.scans {
		s.SetBound(values, orEqual)
	}
	cond := expr.SortsBefore(t.keys[:len(values)], values, orEqual)
	t.cond.Store(&cond)
}

func (t *topBound) improvedBy(values []schema.Value, orEqual bool) bool {
	for i := range min(len(values), len(t.values)) {
		if c := values[i].Compare(t.values[i]); c != 0 {
			return c < 0 != t.keys[i].Desc
		}
	}
	return len(values) > len(t.values) || !orEqual
}
