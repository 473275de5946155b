package contest

import (
	"context"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/assaydb/assay/bench/datagen"
	"github.com/assaydb/assay/bench/drive"
	"github.com/assaydb/assay/bench/report"
	"github.com/assaydb/assay/http/client"
)

const dashboardReaders = 32

// measureReaders has many readers ask for the dashboard's cards without a pause: while nothing else happens, and for
// as long as the next month's files take to load.
func (r *runner) measureReaders(ctx context.Context, p *platform) error {
	queries, err := r.cfg.selectedQueries()
	if err != nil {
		return err
	}
	cfg := drive.Config{
		Clients: dashboardReaders, Duration: time.Duration(r.cfg.Runs) * 2 * time.Second, GracePeriod: time.Minute,
		Seed: r.cfg.Seed, Hospitals: datagen.HistoryHospitals, Months: datagen.HistoryMonths,
	}
	for _, q := range queries {
		if !strings.HasPrefix(q.Name, "D") {
			continue
		}
		for _, test := range []string{"GLU", "CREA", "UREA", "BILI"} { // all in mg/dL
			sql := strings.ReplaceAll(q.SQL, "'GLU'", "'"+test+"'")
			cfg.Mix = append(cfg.Mix, drive.Query{Name: q.Name + test, Weight: 1, SQL: sql})
		}
	}
	if len(cfg.Mix) == 0 {
		return nil
	}
	if err := r.runReaders(ctx, p, cfg, "alone"); err != nil {
		return err
	}

	loaded := make(chan struct{})
	cfg.Duration, cfg.Stop = time.Hour, loaded
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error { return r.runReaders(ctx, p, cfg, "beside a month's loads") })
	g.Go(func() error {
		defer close(loaded)
		return p.as(p.administrator, func(c *client.Client) error {
			return p.loadMonths(ctx, c, datagen.HistoryMonths, datagen.HistoryMonths+1)
		})
	})
	return g.Wait()
}

func (r *runner) runReaders(ctx context.Context, p *platform, cfg drive.Config, setting string) error {
	node, err := drive.Dial(p.URL(), p.member, false)
	if err != nil {
		return err
	}
	defer node.Close()

	run, err := drive.Run(ctx, cfg, node)
	if err != nil {
		return err
	}
	r.result.Readers = append(r.result.Readers, report.Readers{
		Setting: setting, Clients: cfg.Clients, Seconds: run.Seconds, PerSecond: run.Total.PerSecond,
		MedianMS: run.Total.Latency.P50, P99MS: run.Total.Latency.P99, Errors: run.Total.Errors,
	})
	return nil
}
