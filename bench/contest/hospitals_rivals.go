package contest

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/assaydb/assay/bench/datagen"
	"github.com/assaydb/assay/bench/engine"
	"github.com/assaydb/assay/bench/workload"
)

// loadRivals gives each rival the rows that an analyst sees after the last month, in one sorted table. They are spared
// the amendments and the opt-outs.
func (p *crowdedPlatform) loadRivals(ctx context.Context) error {
	r := p.run
	if len(r.engines) == 1 {
		return nil
	}
	dir, err := os.MkdirTemp(r.cfg.Work, "visible-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)

	mapping, results := workload.PatientLists()[0], r.cfg.suite().Tables[0].Keyed()
	results.Name = "labs"
	files := map[string][]string{mapping.Name: {filepath.Join(dir, "mapping.csv")}}
	if err := writeCSV(files[mapping.Name][0], listsOf(p.labs)[mapping.Name]); err != nil {
		return err
	}
	batches := p.tail.Early()
	for month := range p.tail.Months {
		batches = append(batches, p.tail.Month(month))
	}
	for i, batch := range batches {
		path := filepath.Join(dir, fmt.Sprintf("results-%d.csv", i))
		files[results.Name] = append(files[results.Name], path)
		if err := writeCSV(path, func(w io.Writer) error { return p.tail.WriteVisible(w, batch) }); err != nil {
			return err
		}
	}

	for _, e := range r.engines {
		rival, ok := e.(embeddedEngine)
		if !ok {
			continue
		}
		if err = r.load(ctx, rival, []workload.Table{mapping, results}, files); err == nil {
			err = rival.Exec(workload.StandardView(rival.Name()))
		}
		if err != nil {
			return fmt.Errorf("%s: %w", e.Name(), err)
		}
	}
	return nil
}

// measureInserts has ClickHouse, if it runs, take the files of some deliveries one by one into an empty table.
func (p *crowdedPlatform) measureInserts(ctx context.Context, deliveries []datagen.Delivery) error {
	r := p.run
	at := slices.IndexFunc(r.engines, func(e engine.Engine) bool { return e.Name() == workload.ClickHouse })
	if at < 0 {
		return nil
	}
	rival := r.engines[at].(*engine.ClickHouse)
	table, path := r.cfg.suite().Tables[0], filepath.Join(r.cfg.Work, "delivery.csv")
	table.Name = "inserted"
	if err := rival.CreateSynced(table); err != nil {
		return err
	}
	defer os.Remove(path)

	// The window is long enough for a merge that is due to begin.
	const window, limit = time.Second, 5 * time.Minute
	awaitQuiet(ctx, rival.PID(), window, limit)
	before := engine.ProcessCPU(rival.PID())
	for _, d := range deliveries {
		if err := writeCSV(path, func(w io.Writer) error { return p.labs.WriteDelivery(w, d) }); err != nil {
			return err
		}
		if err := rival.Insert(table, []string{path}, engine.LoadOptions{}); err != nil {
			return err
		}
	}
	awaitQuiet(ctx, rival.PID(), window, limit)

	cost := &r.result.Platform.LastMonth
	cost.InsertCPUSeconds = (engine.ProcessCPU(rival.PID()) - before).Seconds()
	parts, err := count(ctx, rival, "system.parts WHERE active AND table = 'inserted'")
	cost.Parts = parts
	return err
}
