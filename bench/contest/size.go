package contest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/assaydb/assay/bench/datagen"
	"github.com/assaydb/assay/bench/engine"
	"github.com/assaydb/assay/bench/workload"
	"github.com/assaydb/assay/http/client"
)

// sizeTrack is the track patients for one table of results of any size.
const sizeTrack = "patients-size"

// runSize measures Assay with a tenth of the rows and then with all. The rivals join in at the full size.
func (r *runner) runSize(ctx context.Context) error {
	r.result.About = "An analyst reads a protected table that was set up from a sample. The rivals have the same " +
		"rows and sort key. Queries bypass the caches of results, while activities use them."
	r.result.Cold = "not measured"
	labs := datagen.Laboratories{Results: r.cfg.Rows, Seed: r.cfg.Seed}

	var own *sizedPlatform
	for _, e := range r.engines {
		var err error
		switch e := e.(type) {
		case *engine.Assay:
			own = r.newSizedPlatform(e, labs)
			err = r.loadFullSize(ctx, own)
		case embeddedEngine:
			err = r.loadSortedRival(ctx, e, labs)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", e.Name(), err)
		}
	}

	if own == nil {
		return r.runQueries(ctx)
	}
	if err := r.runTenth(ctx, own.Assay); err != nil {
		return err
	}

	// The comparison would warm the caches for the first activities, and must come before the rows change.
	if err := own.measureFirst(ctx); err != nil {
		return err
	}
	if len(r.engines) > 1 {
		if err := r.runQueries(ctx); err != nil {
			return err
		}
	}
	return own.measureAfterChanges(ctx)
}

func (r *runner) runTenth(ctx context.Context, like *engine.Assay) (err error) {
	node := &engine.Assay{Binary: like.Binary, Dir: like.Dir + "-tenth", Threads: like.Threads, Flags: like.Flags}
	if err := node.Start(ctx); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, node.Stop(), os.RemoveAll(node.Dir)) }()

	p := r.newSizedPlatform(node, datagen.Laboratories{Results: r.cfg.Rows / 10, Seed: r.cfg.Seed})
	if err := p.setUp(ctx); err != nil {
		return err
	}
	if err := p.measureFirst(ctx); err != nil {
		return err
	}
	return p.measureAfterChanges(ctx)
}

// loadFullSize asks for no compaction, since nobody would on a platform.
func (r *runner) loadFullSize(ctx context.Context, p *sizedPlatform) (err error) {
	if err := r.recordLoad(ctx, p.Assay, nil, func() error { return p.setUp(ctx) }); err != nil {
		return err
	}
	r.result.Data.Files, r.result.Data.CSVBytes = len(p.labs.Year()), p.sentBytes
	entry := r.engineReport(p.Assay)
	entry.Settled = ""
	if entry.Bytes, err = p.Bytes(ctx, r.cfg.suite().Tables); err != nil {
		return err
	}
	return p.SignIn(p.member)
}

// sizedPlatform is a platform with the results of datagen.Laboratories, whose member is an analyst.
type sizedPlatform struct {
	platform
	run       *runner
	labs      datagen.Laboratories
	sentBytes int64
}

func (r *runner) newSizedPlatform(node *engine.Assay, labs datagen.Laboratories) *sizedPlatform {
	return &sizedPlatform{platform: platform{Assay: node}, run: r, labs: labs}
}

// setUp follows the steward's guide, and loads the year.
func (p *sizedPlatform) setUp(ctx context.Context) error {
	if err := p.createAdministrator(ctx); err != nil {
		return err
	}
	if err := p.createFromSample(ctx); err != nil {
		return err
	}
	if err := p.createMember(ctx); err != nil {
		return err
	}
	err := p.send(ctx, p.administrator, request{http.MethodPut, "/v1/tables/labs/standard", struct{}{}},
		statement("GRANT analyst TO researcher"), statement("GRANT SELECT ON labs TO researcher"))
	if err != nil {
		return err
	}
	for table, write := range listsOf(p.labs) {
		if err := p.stream(ctx, table, nil, write); err != nil {
			return err
		}
	}

	return p.measure("load", "a year", func() error {
		for _, d := range p.labs.Year() {
			if err := p.deliver(ctx, d); err != nil {
				return err
			}
			if d.Hospital == p.labs.Hospitals()-1 {
				p.run.cfg.Logf("%d rows: %s is loaded", p.labs.Results, d.Period())
			}
		}
		return nil
	})
}

// csvWriter writes one file.
type csvWriter = func(io.Writer) error

func listsOf(labs datagen.Laboratories) map[string]csvWriter {
	of := func(text []byte) csvWriter {
		return func(w io.Writer) error {
			_, err := w.Write(text)
			return err
		}
	}
	return map[string]csvWriter{"labs_mapping": of(labs.Mapping()), "opt_outs": of(labs.OptOuts())}
}

func writeCSV(path string, write csvWriter) error {
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	return errors.Join(write(f), f.Close())
}

// createFromSample runs the command of the binary that is measured, so the table is the one that it recommends.
func (p *sizedPlatform) createFromSample(ctx context.Context) error {
	sample := filepath.Join(p.run.cfg.Work, "sample.csv")
	small := datagen.Laboratories{Results: 500_000, Seed: p.labs.Seed}
	err := writeCSV(sample, func(w io.Writer) error { return small.WriteDelivery(w, datagen.Delivery{}) })
	if err != nil {
		return err
	}

	// Nobody is there to approve a file that gets a warning, and the rivals read times in UTC.
	cmd := exec.CommandContext(ctx, p.Binary, "table", "create", "labs", "--from", sample, "--load-doubtful",
		"--time-zone", "UTC")
	cmd.Env = append(os.Environ(), "ASSAY_URL="+p.URL(), "ASSAY_TOKEN="+p.administrator)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("set up the table: %w: %s", err, bytes.TrimSpace(out))
	}
	return nil
}

func (p *sizedPlatform) deliver(ctx context.Context, d datagen.Delivery) error {
	slot := url.Values{"source": {d.Source()}, "period": {d.Period()}}
	return p.stream(ctx, "labs", slot, func(w io.Writer) error { return p.labs.WriteDelivery(w, d) })
}

// stream loads a file while it is generated.
func (p *sizedPlatform) stream(ctx context.Context, table string, slot url.Values, write csvWriter) error {
	open := func() (io.ReadCloser, error) {
		body, w := io.Pipe()
		go func() { w.CloseWithError(write(w)) }()
		return body, nil
	}
	return p.as(p.administrator, func(c *client.Client) error {
		receipt, err := c.Load(ctx, client.Upload{Table: table, Name: table + ".csv", Values: slot, Open: open})
		if err != nil {
			return fmt.Errorf("load %s %s: %w", table, slot.Encode(), err)
		}
		if receipt.Rejected > 0 {
			return fmt.Errorf("load %s %s: %d rows were rejected", table, slot.Encode(), receipt.Rejected)
		}
		p.sentBytes += receipt.BytesIn
		return nil
	})
}

// loadSortedRival needs the rows as files, which it removes afterwards.
func (r *runner) loadSortedRival(ctx context.Context, e embeddedEngine, labs datagen.Laboratories) error {
	dir, err := os.MkdirTemp(r.cfg.Work, "keyed-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)

	results := r.cfg.suite().Tables[0].Keyed()
	files := map[string][]string{}
	add := func(table string, write csvWriter) error {
		path := filepath.Join(dir, fmt.Sprintf("%s-%d.csv", table, len(files[table])))
		files[table] = append(files[table], path)
		return writeCSV(path, write)
	}
	for table, write := range listsOf(labs) {
		if err := add(table, write); err != nil {
			return err
		}
	}
	for _, d := range labs.Year() {
		if err := add(results.Name, func(w io.Writer) error { return labs.WriteKeyed(w, d) }); err != nil {
			return err
		}
	}

	if err := r.load(ctx, e, append(workload.PatientLists(), results), files); err != nil {
		return err
	}
	for _, statement := range workload.AnalystViews(e.Name()) {
		if err := e.Exec(statement); err != nil {
			return err
		}
	}
	return nil
}
