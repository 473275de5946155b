package repair

import (
	"context"
	"fmt"
	"net/http"
	"testing"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/storagetest"
)

// still is a cluster in which nothing happens.
type still struct{ *catalog.Machine }

func (still) WaitIndex(ctx context.Context, _ uint64) error { <-ctx.Done(); return ctx.Err() }
func (still) Alive(string) bool                             { return true }
func (still) Changed() <-chan struct{}                      { return nil }
func (still) Call(context.Context, string, *http.Request) (*http.Response, error) {
	return nil, errs.New(errs.Unavailable, "still", "nobody answers")
}

// crowd is one of 50 members of a cluster with 100,000 segments in 1,000 deliveries.
func crowd(b *testing.B) *Repair {
	b.Helper()
	log := catalog.New()
	apply := func(c catalog.Command) catalog.Result {
		res, err := log.Apply(catalog.Encode(c))
		if err != nil {
			b.Fatal(err)
		}
		return res
	}
	var ids []string
	for i := range 50 {
		ids = append(ids, fmt.Sprintf("n%02d", i))
		apply(&catalog.PutMember{Member: catalog.Member{ID: ids[i], Role: catalog.RoleAll}})
	}

	def := *storagetest.Table()
	def.ID, def.Version, def.PartitionBy = 0, 0, nil
	table := apply(&catalog.PutTable{Table: def, At: 1}).Table
	for i := range 1000 {
		c := &catalog.CommitDelivery{
			Expect: 1, StartedAt: 1, Delivery: catalog.Delivery{
				ID: schema.NewID(), Table: table.ID, Append: true, Accepted: 100, LoadedAt: 1,
			},
		}
		c.Delivery.SHA256[0], c.Delivery.SHA256[1] = byte(i), byte(i>>8)
		for range 100 {
			c.Segments = append(c.Segments, schema.Segment{ID: schema.NewID(), Rows: 1, Bytes: 1})
		}
		apply(c)
	}

	store, err := storage.Open(storage.Config{Dir: "/data", FS: storagetest.NewDisk("/data")})
	if err != nil {
		b.Fatal(err)
	}

	r, err := New(Config{Node: "n00", Store: store, Catalog: still{log}, Call: still{log}, Gossip: still{log}})
	if err != nil {
		b.Fatal(err)
	}

	for _, id := range ids[1:] {
		r.peers.apply(id, &report{
			cursor: cursor{incarnation: 1, fingerprint: r.rules.Load().current().fingerprint}, full: true,
		})
	}
	return r
}

// BenchmarkCompareAll is a whole comparison of 100,000 segments, of which one in 25 is lacking.
func BenchmarkCompareAll(b *testing.B) {
	r := crowd(b)
	for b.Loop() {
		r.requestFullReconcile()
		r.reconcile()
	}
	if n := r.Status().Missing.Files; n < 3000 || n > 5000 {
		b.Fatalf("%d files are lacking", n)
	}
}

// BenchmarkRoute asks a view for the holders of 100,000 segments.
func BenchmarkRoute(b *testing.B) {
	r := crowd(b)
	ids := r.rules.Load().current().IDs()
	var segments []schema.Segment
	for range 100_000 {
		segments = append(segments, schema.Segment{ID: schema.NewID()})
	}

	b.ReportAllocs()
	for b.Loop() {
		v := r.View(ids)
		var to [8]int
		for i := range segments {
			if len(v.Holders(&segments[i], to[:0])) > 2 {
				b.Fatal("too many")
			}
		}
	}
}
