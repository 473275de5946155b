package ingest_test

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
)

// fakeWorkers simulates other nodes, each with its own store.
type fakeWorkers struct {
	nodes   map[string]*rig
	parts   atomic.Int64 // complete responses
	helping sync.WaitGroup
	spoil   func(node string, answer io.ReadCloser) (io.ReadCloser, error)
}

func newCrew(t *testing.T, names ...string) *fakeWorkers {
	c := &fakeWorkers{nodes: map[string]*rig{}}
	for _, n := range names {
		c.nodes[n] = newRig(t, 0)
	}
	return c
}

func (c *fakeWorkers) Ready() (names []string) {
	for n := range c.nodes {
		names = append(names, n)
	}
	slices.Sort(names)
	return names
}

func (c *fakeWorkers) Convert(ctx context.Context, node string, work io.ReadCloser) (io.ReadCloser, error) {
	from, to := io.Pipe()
	context.AfterFunc(ctx, func() { work.Close(); from.CloseWithError(ctx.Err()) })
	c.helping.Go(func() {
		err := c.nodes[node].loader.ConvertRun(ctx, work, to)
		if err == nil {
			c.parts.Add(1)
		}
		to.CloseWithError(err)
	})
	if c.spoil != nil {
		return c.spoil(node, from)
	}
	return from, nil
}

// distributing makes a rig's loader offload as much as possible.
func (r *rig) distributing(c *fakeWorkers, change ...func(*ingest.Config)) {
	r.with(func(cfg *ingest.Config) {
		cfg.Copies, cfg.Workers, cfg.DistributeFrom, cfg.RunBytes = newNeighbours(2, 2), c, 100_000, 400_000
		for _, f := range change {
			f(cfg)
		}
	})
}

var wardColumns = []string{"ward VARCHAR", "day DATE", "value BIGINT", "note VARCHAR"}

// wards returns a file that is hard to split: it has quoted line breaks, all kinds of rejects, blank lines, umlauts and
// broken quotes.
func wards(rows int, end string) string {
	r := rand.New(rand.NewPCG(3, 5))
	var b strings.Builder
	b.WriteString("ward,day,value,note" + end)
	for i := range rows {
		note := fmt.Sprintf("note %d", r.IntN(5000))
		switch r.IntN(200) {
		case 0, 1, 2, 3, 4:
			note = `"first` + end + end + `second, ""third"""`
		case 5:
			note = `"stray" quote`
		case 6:
			note = "one,more"
		case 7:
			note = "x" + end
		case 8:
			note = "\xff"
		case 9:
			note = "zwölf"
		}

		value := fmt.Sprint(r.IntN(1_000_000) - 500)
		if r.IntN(100) == 0 {
			value = "n/a " + value
		}
		fmt.Fprintf(&b, "W%d,2025-%02d-%02d,%s,%s%s", r.IntN(7), 1+i*12/rows, 1+r.IntN(28), value, note, end)
	}
	return b.String()
}

// The part of a receipt that must not depend on which node did the work.
func outcomeOf(r *ingest.Receipt) ingest.Receipt {
	out := *r
	out.DeliveryID, out.Segments, out.LoadedAt, out.CatalogIndex = schema.ID{}, nil, time.Time{}, 0

	if r.Record != nil { // workers send no sample of their values
		out.Record = new(*r.Record)
		out.Record.Scales = nil
	}

	// The unexported members of a reject are bookkeeping, which workers do not send.
	out.FirstRejects = nil
	must(0, json.Unmarshal(must(json.Marshal(r.FirstRejects)), &out.FirstRejects))
	return out
}

func (r *rig) sorted(table string) (rows []string) {
	for _, row := range r.rows(table) {
		rows = append(rows, fmt.Sprintf("%q", row))
	}
	slices.Sort(rows)
	return rows
}

// Compares a distributed load with a local one.
func (r *rig) sameAs(alone *rig, table string, got, want *ingest.Receipt) {
	r.t.Helper()
	if a, b := outcomeOf(got), outcomeOf(want); !reflect.DeepEqual(a, b) {
		r.t.Errorf("the receipts differ:\n%+v\n%+v", a, b)
	}
	if a, b := r.rejects(got.DeliveryID, reject.NDJSON), alone.rejects(want.DeliveryID, reject.NDJSON); a != b {
		r.t.Errorf("the rejects differ: %d and %d bytes", len(a), len(b))
	}
	if a, b := r.sorted(table), alone.sorted(table); !slices.Equal(a, b) {
		r.t.Errorf("the rows differ: %d and %d", len(a), len(b))
	}
}

// leavesNothing checks that the workers deleted their files.
func (c *fakeWorkers) leavesNothing(t *testing.T) {
	t.Helper()
	for name, n := range c.nodes {
		err := filepath.WalkDir(n.dir, func(path string, d os.DirEntry, err error) error {
			if err == nil && !d.IsDir() && strings.HasSuffix(path, ".parquet") {
				t.Errorf("node %s still has %s", name, path)
			}
			return err
		})
		if err != nil {
			t.Error(err)
		}
	}
}

func TestDistributedLoadEqualsLocal(t *testing.T) {
	rows := 60_000
	if testing.Short() {
		rows = testtier.Size(t, 8000, 20_000)
	}

	for _, c := range []struct {
		name            string
		partition, sort []string
		end             string
	}{
		{name: "as it comes", end: "\n"},
		{name: "CRLF, sorted", end: "\r\n", sort: []string{"ward", "value"}},
		{name: "partitions", end: "\n", partition: []string{"ward", "month(day)"}, sort: []string{"value"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			alone, r, others := newRig(t, 0), newRig(t, 0), newCrew(t, "b", "c")
			// several runs, though one node may get them all
			r.distributing(others, func(cfg *ingest.Config) { cfg.RunBytes = int64(5 * rows) })
			text := wards(rows, c.end)
			for _, one := range []*rig{alone, r} {
				one.create("wards", wardColumns, c.partition, c.sort)
			}

			want := alone.mustLoad("wards", text, lenient)
			var packed bytes.Buffer
			z := gzip.NewWriter(&packed)
			if _, err := io.WriteString(z, text); err != nil || z.Close() != nil {
				t.Fatal(err)
			}

			got := r.mustLoad("wards", packed.String(), lenient)
			r.sameAs(alone, "wards", got, want)
			others.helping.Wait()
			if others.parts.Load() < 2 {
				t.Errorf("%d parts were converted elsewhere", others.parts.Load())
			}

			others.leavesNothing(t)
			if again := r.mustLoad("wards", text, lenient); !again.Duplicate {
				t.Errorf("the same file was loaded twice")
			}
		})
	}
}

// The cells that decide the types come late, so only workers see them.
func TestTypesOfDistributedLoad(t *testing.T) {
	rows := 20_000
	if testing.Short() {
		rows = 6000
	}

	clean := strings.ReplaceAll(strings.ReplaceAll(wards(rows, "\n"), "n/a ", ""), "\xff", "")
	at := strings.Index(clean[len(clean)*3/4:], "\nW") + len(clean)*3/4 + 1
	late := func(line string) string { return clean[:at] + line + clean[at:] }
	for name, text := range testtier.OneNameIn(t, 3, map[string]string{
		"as forecast":  clean,
		"decimals":     late("W1,2025-01-01,12.5,x\n"),
		"text":         late("W1,2025-01-01,unknown,x\nW1,2025-01-01,other,x\n"),
		"other dates":  late("W1,01.02.2025,7,x\n"),
		"no date":      late("W1,,7,x\nW1,never,7,x\n"),
		"Windows-1252": strings.ReplaceAll(late("W1,2025-01-01,1,Z\xfcrich\n"), "zwölf", "zw\xf6lf"),
		"not quite":    late("W1,2025-01-01,1,Z\xfcrich\n"),
		"a preamble":   "Report of all wards\n\n" + late("W1,2025-01-01,12.25,x\n"),
	}) {
		for _, broken := range []bool{false, true} {
			t.Run(fmt.Sprint(name, ", broken ", broken), func(t *testing.T) {
				alone, r, others := newRig(t, 0), newRig(t, 0), newCrew(t, "b", "c")
				if broken {
					others.spoil = func(_ string, a io.ReadCloser) (io.ReadCloser, error) {
						return &cut{a, 5000, io.EOF}, nil
					}
				}
				r.distributing(others)
				r.sameAs(alone, "fresh", r.mustLoad("fresh", text, lenient), alone.mustLoad("fresh", text, lenient))
				if more := late("W1,2025-01-01,0.125,x\n"); !broken {
					r.sameAs(alone, "fresh", r.mustLoad("fresh", more, lenient, slot("s", "p")),
						alone.mustLoad("fresh", more, lenient, slot("s", "p")))
				}
			})
		}
	}
}

// cut truncates a reader, with an error or a clean EOF.
type cut struct {
	io.ReadCloser
	left int
	err  error
}

func (c *cut) Read(b []byte) (int, error) {
	if c.left <= 0 {
		return 0, c.err
	}
	n, err := c.ReadCloser.Read(b[:min(len(b), c.left)])
	c.left -= n
	return n, err
}

// flipped changes one byte.
type flipped struct {
	io.ReadCloser
	at int
}

func (f *flipped) Read(b []byte) (int, error) {
	n, err := f.ReadCloser.Read(b)
	if f.at >= 0 && f.at < n {
		b[f.at] ^= 0x10
	}
	f.at -= n
	return n, err
}

func TestFailingWorkers(t *testing.T) {
	text := wards(15_000, "\n")
	alone := newRig(t, 0)
	alone.create("wards", wardColumns, nil, []string{"ward"})
	want := alone.mustLoad("wards", text, lenient)
	gone := errs.New(errs.Unavailable, "node-unreachable", "gone")
	for name, spoil := range map[string]func(io.ReadCloser) (io.ReadCloser, error){
		"refuse":                 func(a io.ReadCloser) (io.ReadCloser, error) { a.Close(); return nil, gone },
		"say nothing":            func(a io.ReadCloser) (io.ReadCloser, error) { return &cut{a, 0, io.EOF}, nil },
		"die in a segment":       func(a io.ReadCloser) (io.ReadCloser, error) { return &cut{a, 5000, gone}, nil },
		"end too early":          func(a io.ReadCloser) (io.ReadCloser, error) { return &cut{a, 5000, io.EOF}, nil },
		"give a damaged segment": func(a io.ReadCloser) (io.ReadCloser, error) { return &flipped{a, 5000}, nil },
		"speak another version":  func(a io.ReadCloser) (io.ReadCloser, error) { return &flipped{a, 0}, nil },
	} {
		t.Run(name, func(t *testing.T) {
			r, others := newRig(t, 0), newCrew(t, "b", "c")
			others.spoil = func(node string, a io.ReadCloser) (io.ReadCloser, error) {
				if node == "b" {
					return spoil(a)
				}
				return a, nil
			}
			r.distributing(others)
			r.create("wards", wardColumns, nil, []string{"ward"})
			r.sameAs(alone, "wards", r.mustLoad("wards", text, lenient), want)
		})
	}
}

// The run of a worker without heartbeats is converted locally.
func TestSilentWorker(t *testing.T) {
	// A pooled zstd encoder made in the bubble holds a channel that no later test may use. Two collections empty
	// every sync.Pool.
	t.Cleanup(func() {
		runtime.GC()
		runtime.GC()
	})

	text := wards(5_000, "\n")
	synctest.Test(t, func(t *testing.T) {
		r, others := newRig(t, 0), newCrew(t, "b")
		others.spoil = func(_ string, a io.ReadCloser) (io.ReadCloser, error) { return a, nil }
		r.distributing(others, func(c *ingest.Config) { c.Workers = mute{others} })
		r.create("wards", wardColumns, nil, nil)
		if got := r.mustLoad("wards", text, lenient); got.RecordsIn != got.Accepted+got.Rejected ||
			got.RecordsIn < 5000 {
			t.Errorf("%+v", got)
		}
	})
}

type mute struct{ *fakeWorkers }

func (mute) Convert(ctx context.Context, _ string, _ io.ReadCloser) (io.ReadCloser, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

// Cancellation leaves no files on any node.
func TestCancelWhileDistributed(t *testing.T) {
	r, others := newRig(t, 0), newCrew(t, "b", "c")
	r.distributing(others)
	r.create("wards", wardColumns, nil, []string{"ward"})
	ctx, cancel := context.WithCancel(t.Context())
	text := wards(15_000, "\n")
	body := io.MultiReader(strings.NewReader(text),
		readerFunc(func([]byte) (int, error) { cancel(); return 0, ctx.Err() }))
	if _, err := r.loader.Load(ctx, &ingest.Request{Table: "wards", Body: body}); !errs.Is(err, errs.Canceled) &&
		!errors.Is(err, context.Canceled) {
		t.Errorf("a load that was given up: %v", err)
	}

	if n := r.store.Drafts(); n != 0 {
		t.Errorf("%d drafts are left", n)
	}
}

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(b []byte) (int, error) { return f(b) }

func TestDistributedWideningKeepsTraits(t *testing.T) {
	r, others := newRig(t, 0), newCrew(t, "b")
	r.mustSend("t", "k,v\na,1\n", "")
	table, _ := r.log.Snapshot().Table("t")
	def := *table
	def.Private, def.Owner, def.Reference = true, "owner", true
	must(r.log.Propose(t.Context(), &catalog.PutTable{Table: def, Expect: table.Version, At: 1}))

	r.distributing(others)
	r.mustSend("t", "k,v,note\n"+numbered(0, 1500, "p%d,2,"+strings.Repeat("x", 1000))+"z,<0.25,x\n", "mode=append")
	others.helping.Wait()
	if parts, rows := others.parts.Load(), len(r.rows("t")); parts == 0 || rows != 1502 {
		t.Errorf("%d parts were converted elsewhere, and the table has %d rows", parts, rows)
	}
	wantMention(t, r.table("t"), "v DECIMAL(18,2)")
	if table, _ = r.log.Snapshot().Table("t"); !reflect.DeepEqual(table.Traits, def.Traits) {
		t.Errorf("the traits became %+v", table.Traits)
	}
}

func TestDistributedRowsAreChecked(t *testing.T) {
	sound := numbered(0, 1000, "P1%03d,K,4,3,5,2025-01-05,final,"+strings.Repeat("x", 1000))
	const faulty = "NULL,K,4,3,5,2025-01-05,final,\n1.2E+11,K,4,5,3,2205-01-05,cancelled,\n"
	file := "patient,test,value,low,high,taken,status,note\n" + strings.Repeat(sound+faulty, 3)

	alone, r, others := newRig(t, 0), newRig(t, 0), newCrew(t, "b", "c")
	r.distributing(others)
	for _, one := range []*rig{alone, r} {
		one.create("t", []string{
			"patient VARCHAR", "test VARCHAR", "value BIGINT", "low BIGINT", "high BIGINT", "taken DATE",
			"status VARCHAR", "note VARCHAR",
		}, nil, nil)
		table, _ := one.log.Snapshot().Table("t")
		def := *table
		def.Subject.Column = def.Columns[0].ID
		must(one.log.Propose(t.Context(), &catalog.PutTable{Table: def, Expect: table.Version, At: 1}))
		one.declare("t", measure.Columns{Test: "test", Value: "value", Time: "taken", RefLow: "low", RefHigh: "high"})
	}

	want, got := alone.mustSend("t", file, "encoding=utf-8"), r.mustSend("t", file, "encoding=utf-8")
	others.helping.Wait()
	if others.parts.Load() == 0 || len(want.Warnings) != 5 || !slices.Equal(got.Warnings, want.Warnings) {
		t.Errorf("with %d parts converted elsewhere, the warnings are\n%q\nand alone\n%q",
			others.parts.Load(), got.Warnings, want.Warnings)
	}
}
