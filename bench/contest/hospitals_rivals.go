package contest

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/assaydb/assay/bench/datagen"
	"github.com/assaydb/assay/bench/engine"
	"github.com/assaydb/assay/bench/workload"
)

// loadRivals gives the rivals the rows that count after the last month.
func (p *crowdedPlatform) loadRivals(ctx context.Context) error {
	batches := p.tail.Early()
	for month := range p.tail.Months {
		batches = append(batches, p.tail.Month(month))
	}
	var parts []csvWriter
	for _, batch := range batches {
		parts = append(parts, func(w io.Writer) error { return p.tail.WriteVisible(w, batch) })
	}
	return p.run.loadVisibleRows(ctx, p.labs, parts...)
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
