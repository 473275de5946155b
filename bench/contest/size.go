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
	"slices"

	"github.com/assaydb/assay/bench/datagen"
	"github.com/assaydb/assay/bench/engine"
	"github.com/assaydb/assay/bench/report"
	"github.com/assaydb/assay/bench/workload"
	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
)

// sizeTrack is the track patients for one table of results of any size.
const sizeTrack = "patients-size"

// runSize measures with a tenth of the rows and then with all. The rivals are timed only at the full size.
func (r *runner) runSize(ctx context.Context) error {
	r.result.About = "An analyst reads a protected table that was set up from a sample. The rivals have the same " +
		"rows and sort key. Queries bypass the caches of results, while activities use them."
	r.result.Cold = "not measured"
	if slices.Contains(r.cfg.Engines, workload.Assay) {
		if err := r.runTenth(ctx); err != nil {
			return err
		}
	}

	own, err := r.loadSize(ctx)
	if err != nil {
		return err
	}
	if own == nil {
		return r.runQueries(ctx)
	}

	// The queries would warm the caches for the first activities, and must come before the rows change.
	if err := own.measureFirst(ctx); err != nil {
		return err
	}
	if err := own.askAboutHistories(ctx, false); err != nil {
		return err
	}
	if len(r.engines) > 1 {
		if err := r.runQueries(ctx); err != nil {
			return err
		}
	}
	return own.measureAfterChanges(ctx)
}

// loadSize loads all engines. It returns nil if Assay is not among them.
func (r *runner) loadSize(ctx context.Context) (own *sizedPlatform, err error) {
	labs := datagen.Laboratories{Results: r.cfg.Rows, Seed: r.cfg.Seed}
	for _, e := range r.engines {
		switch e := e.(type) {
		case *engine.Assay:
			own = r.newSizedPlatform(e, labs)
			err = r.loadPlatform(ctx, own)
		case embeddedEngine:
			err = r.loadSortedRival(ctx, e, labs)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", e.Name(), err)
		}
	}
	return own, nil
}

// runTenth has engines of its own. DuckDB only checks the answers.
func (r *runner) runTenth(ctx context.Context) (err error) {
	cfg := *r.cfg
	cfg.Rows, cfg.Work = cfg.Rows/10, filepath.Join(cfg.Work, "engines", "tenth")
	cfg.Engines = slices.DeleteFunc(slices.Clone(cfg.Engines), func(e string) bool { return e == workload.ClickHouse })
	tenth := &runner{cfg: &cfg, result: &report.Result{Engines: slices.Clone(r.result.Engines)}}
	tenth.engines, _ = cfg.newEngines() // the result already says which are missing
	defer func() {
		r.result.Activities, r.result.Questions = tenth.result.Activities, tenth.result.Questions
		err = errors.Join(err, tenth.stop(), os.RemoveAll(cfg.Work))
	}()
	if err := tenth.start(ctx); err != nil {
		return err
	}

	p, err := tenth.loadSize(ctx)
	if err != nil {
		return err
	}
	if err := p.askAboutHistories(ctx, true); err != nil { // first, since its restarts empty the caches
		return err
	}
	if err := p.measureFirst(ctx); err != nil {
		return err
	}
	return p.measureAfterChanges(ctx)
}

// loadPlatform asks for no compaction, since nobody would on a platform.
func (r *runner) loadPlatform(ctx context.Context, p *sizedPlatform) (err error) {
	if err := r.recordLoad(ctx, p.Assay, nil, func() error { return p.setUp(ctx) }); err != nil {
		return err
	}
	r.result.Data.Files, r.result.Data.CSVBytes = p.sentFiles, p.sentBytes
	entry := r.engineReport(p.Assay)
	entry.Settled, entry.RollupBytes, entry.RollupRows = "", p.rollups.RollupBytes, p.rollups.RollupRows
	r.cfg.Logf("the rollups have %d rows in %d bytes", entry.RollupRows, entry.RollupBytes)
	if entry.Bytes, err = p.Bytes(ctx, r.cfg.suite().Tables); err != nil {
		return err
	}
	return p.SignIn(p.member)
}

// sizedPlatform is a platform with the results of datagen.Laboratories, whose member is an analyst.
type sizedPlatform struct {
	platform
	run  *runner
	labs datagen.Laboratories

	sentFiles           int // of results
	sentRows, sentBytes int64
	rollups             api.RollupStatus // after the latest change
	tablesMade          int              // by the cases of the load track
}

func (r *runner) newSizedPlatform(e *engine.Assay, labs datagen.Laboratories) *sizedPlatform {
	return &sizedPlatform{platform: platform{Assay: e}, run: r, labs: labs}
}

// prepare follows the steward's guide.
func (p *sizedPlatform) prepare(ctx context.Context) error {
	if err := p.createAdministrator(ctx); err != nil {
		return err
	}
	if err := p.createFromSample(ctx); err != nil {
		return err
	}
	err := p.send(ctx, p.administrator, request{http.MethodPut, "/v1/tables/labs/standard", struct{}{}})
	if err != nil {
		return err
	}
	if p.member, err = p.createAnalyst(ctx, "researcher"); err != nil {
		return err
	}
	for table, write := range listsOf(p.labs) {
		if err := p.stream(ctx, table, nil, write); err != nil {
			return err
		}
	}
	return nil
}

func (p *sizedPlatform) createAnalyst(ctx context.Context, name string) (token string, err error) {
	if token, err = p.createUser(ctx, name); err != nil {
		return "", err
	}
	return token, p.send(ctx, p.administrator,
		statement("GRANT analyst TO "+name), statement("GRANT SELECT ON labs TO "+name),
		statement("GRANT SELECT (result_id, sample, born, reported) ON labs TO "+name)) // as the rivals have them
}

// setUp prepares the platform, and loads the year.
func (p *sizedPlatform) setUp(ctx context.Context) error {
	if err := p.prepare(ctx); err != nil {
		return err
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
		return p.awaitRollups(ctx)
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
	return p.createFrom(ctx, sample)
}

func (p *sizedPlatform) createFrom(ctx context.Context, sample string) error {
	// The rivals read times in UTC.
	cmd := exec.CommandContext(ctx, p.Binary, "table", "create", "labs", "--from", sample, "--time-zone", "UTC")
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
		if table == "labs" {
			p.sentFiles++
			p.sentRows += receipt.Accepted
		}
		return c.ApproveIfHeld(ctx, receipt)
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
