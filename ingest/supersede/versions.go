package supersede

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// Version is one stored row of a result.
type Version struct {
	State    string    `json:"state"` // see schema.Shelf
	Source   string    `json:"source"`
	Period   string    `json:"period"`
	Delivery schema.ID `json:"delivery_id"`
	LoadedAt time.Time `json:"loaded_at"`
	Values   []*string `json:"values"`
}

// MaxVersions bounds the result of Versions.
const MaxVersions = 1000

// Versions returns the rows that the staying deliveries have of one key, the highest first.
func Versions(ctx context.Context, req Request, key []schema.Value) ([]Version, error) {
	t := req.Table
	hasher, bounds := newKeyHasher(t), newKeyRange(req.Store, t)
	probe := make([]*batch.Vector, len(t.Columns))
	for i, at := range hasher.ordinals {
		probe[at] = batch.NewConst(key[i], 1)
	}
	bounds.add(probe)
	wanted := hasher.hash(probe, 0)

	eachMatch := func(in *input, ordinals []int, visit func(b *cursor, row int)) error {
		return req.eachBatch(ctx, in, ordinals, func(b *cursor) error {
			for row := range b.positions {
				if hasher.hash(b.columns, row) == wanted && !isMissing(wanted) {
					visit(b, row)
				}
			}
			return nil
		})
	}

	all := []Version{}
	for _, d := range slices.Backward(slices.SortedFunc(slices.Values(req.Staying), Order)) {
		segments := req.Snapshot.RowsOf(d.ID)
		slices.SortStableFunc(segments, func(a, b schema.Segment) int { return cmp.Compare(a.Shelf(), b.Shelf()) })
		for _, s := range segments {
			if bounds.rulesOut(ctx, &s) {
				continue
			}
			in, found := &input{delivery: d, segment: s, shelf: s.Shelf()}, false
			err := eachMatch(in, hasher.ordinals, func(*cursor, int) { found = true })
			if first := len(all); found && err == nil {
				err = eachMatch(in, allColumns(t), func(b *cursor, row int) {
					if b.isStub(req.stubColumns(in, t), row) {
						return
					}
					all = slices.Insert(all, first, versionAt(t, b, row))
					all = all[:min(len(all), MaxVersions)]
				})
			}
			if err != nil {
				return nil, err
			}
		}
	}
	return all, nil
}

func versionAt(t *schema.Table, b *cursor, row int) Version {
	d := b.in.delivery
	v := Version{
		State: b.in.shelf.String(), Source: d.Source, Period: d.Period, Delivery: d.ID,
		LoadedAt: time.UnixMicro(d.LoadedAt).UTC(),
	}
	for i, column := range b.columns {
		switch {
		case t.Columns[i].IsCarried():
		case column.IsNull(row):
			v.Values = append(v.Values, nil)
		default:
			v.Values = append(v.Values, new(column.Value(row).String()))
		}
	}
	return v
}
