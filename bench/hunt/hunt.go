package hunt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
)

// Config describes a hunt. It ends after Tables datasets or after Duration, whichever is set and comes first.
type Config struct {
	Seed     uint64 // of the first dataset; incremented for each further one
	Tables   int
	Duration time.Duration
	Rows     int // of each fact table; 0 lets the seed decide
	Queries  int // per dataset; 0 runs fewer on larger ones
	Jobs     int // concurrent datasets
	// Unstored is the number of queries that are only run, after each that is also stored in every way.
	Unstored int

	Shrink  time.Duration // time limit for shrinking one difference
	Out     string        // directory for the cases
	Modules string        // where DuckDB is installed: see rival.Find
	Work    string        // scratch directory; "" for the system default
	Verbose bool          // also log skipped and retried comparisons
	Say     func(string)  // progress; called by one goroutine at a time
}

func (c Config) finished(tables int, began time.Time) bool {
	return c.Tables > 0 && tables >= c.Tables || c.Duration > 0 && time.Since(began) >= c.Duration
}

// hunt is the state that the jobs share.
type hunt struct {
	Config
	began time.Time

	mu     sync.Mutex
	report *Report
}

// Run runs a hunt and reports the differences. An error means that it was aborted and the report is partial.
func Run(ctx context.Context, cfg Config) (*Report, error) {
	h := &hunt{Config: cfg, began: time.Now(), report: newReport(cfg.Seed)}
	jobs, ctx := errgroup.WithContext(ctx)
	for range max(cfg.Jobs, 1) {
		jobs.Go(func() error { return h.job(ctx) })
	}
	err := jobs.Wait()
	h.report.finish(time.Since(h.began))
	return h.report, err
}

func (h *hunt) job(ctx context.Context) (err error) {
	c, err := newChecker(ctx, h.Modules, h.Work)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.close()) }()

	for seed, ok := h.nextSeed(); ok; seed, ok = h.nextSeed() {
		if err := h.dataset(ctx, c, seed); err != nil {
			return fmt.Errorf("seed %d: %w", seed, err)
		}
	}
	return nil
}

func (h *hunt) nextSeed() (seed uint64, ok bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	r := h.report
	if h.finished(r.Tables, h.began) {
		return 0, false
	}
	seed = h.Seed + uint64(r.Tables)
	if r.Tables++; r.Tables%25 == 0 {
		h.Say(fmt.Sprintf("seed %d, queries: %d, differences: %d", seed, r.Queries, len(r.Differences)))
	}
	return seed, true
}

// dataset loads the tables of a seed and checks its queries.
func (h *hunt) dataset(ctx context.Context, c *checker, seed uint64) error {
	r := newRandom(seed)
	rows := cmp.Or(h.Rows, factRows(r, seed))
	g := &generator{random: r, data: newDataset(r, rows)}
	lab := newRandom(^seed)
	tables := []Table{g.data.fact.table(r), g.data.dimension.table(r), newLab(lab)}
	people := newRandom(mix(seed))
	tables = append(tables, newPatientTable(people, "draws"), newPatientTable(people, "stays"), newVisits(people))
	rare, shapes := newRandom(mix(^seed)), rareShapes()
	tables = append(tables, newSamples(rare))
	if err := c.load(ctx, tables); err != nil {
		return err
	}
	h.record(func(r *Report) { r.addTable(&tables[0]) })

	off := optimizations()
	first := r.IntN(len(off))
	queries := cmp.Or(h.Queries, min(max(2_000_000/rows, 30), 115))
	firstRare := queries + labQueries + patientQueries
	for i := range firstRare + rareQueries + optOutQueries {
		name := fmt.Sprintf("seed-%d-query-%d", seed, i+1)
		q, variant := g.query(), newVariant(r, off[(first+i)%len(off)], rows)
		if rows > 100_000 && i%3 == 2 {
			q, variant.MemoryBytes = g.holistic(), int64(r.magnitude(1<<20, max(1<<20, 12*rows)))
		}
		c.storing = i%(h.Unstored+1) == 0
		switch {
		case i >= firstRare+rareQueries: // last, since the node has users from then on
			q, variant = visitsQuery(people), defaultVariant()
		case i >= firstRare:
			turn := seed*rareQueries + uint64(i-firstRare)
			q, variant = shapes[turn%uint64(len(shapes))].query(rare, rows)
			c.storing = false
		case i >= queries+labQueries:
			q, variant = patientQuery(people), patientVariant(people, variant)
			c.storing = false // a copy may refuse to mix patients
		case i >= queries:
			q, variant = labQuery(lab), defaultVariant()
		}
		v, err := c.check(ctx, q, variant)
		if err != nil {
			return fmt.Errorf("%s: %w", q.sql(), err)
		}
		h.record(func(r *Report) {
			if r.addQuery(variant, v); h.Verbose && v.exemption != "" {
				h.Say(fmt.Sprintf("%s: %s: %s\n  %s", name, v.exemption, v.detail, q.sql()))
			}
		})
		if v.fault == "" {
			continue
		}

		k := c.shrink(ctx, Case{SQL: string(q), Variant: variant, Tables: tables}, v, h.Shrink)
		if err := errors.Join(h.found(name, k), c.load(ctx, tables)); err != nil {
			return err
		}
	}
	return nil
}

func (h *hunt) found(name string, k Case) error {
	path, err := k.write(h.Out, name)
	h.record(func(r *Report) {
		r.Differences = append(r.Differences, path)
		h.Say(fmt.Sprintf("%s: %s\n  %s\n  rows: %d, %+v", path, k.Difference, k.SQL, k.Tables[0].rows(), k.Variant))
	})
	return err
}

func (h *hunt) record(change func(*Report)) {
	h.mu.Lock()
	defer h.mu.Unlock()
	change(h.report)
}
