package contest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/assaydb/assay/bench/report"
	"github.com/assaydb/assay/bench/workload"
)

// Run runs one track. It clears the engines' directories first and leaves them for inspection afterwards.
func Run(ctx context.Context, cfg Config) (result *report.Result, err error) {
	if err := cfg.Check(); err != nil {
		return nil, err
	}
	if err := os.RemoveAll(filepath.Join(cfg.Work, "engines")); err != nil {
		return nil, fmt.Errorf("clear the engines' directories: %w", err)
	}

	if cfg.Track == "load" { // the node needs the root of its inboxes
		if err := errors.Join(os.RemoveAll(cfg.writesDir()), os.MkdirAll(cfg.writesDir(), 0o755)); err != nil {
			return nil, err
		}
	}

	began := time.Now()
	cfg.setDefaults()
	result = &report.Result{
		Format:   report.Format,
		Track:    cfg.Track,
		Started:  began.UTC().Truncate(time.Second),
		Machine:  Machine(),
		Revision: Revision(cfg.Binary),
		Threads:  cfg.Threads,
		Runs:     cfg.Runs,
		Data:     report.Data{Rows: cfg.Rows, Seed: cfg.Seed},
	}
	if cfg.Track == "cardinality" {
		result.Data.Keys = cfg.Keys
	}

	engines, missing := cfg.newEngines()
	for _, name := range cfg.Engines {
		result.Engines = append(result.Engines, report.Engine{Name: name, Missing: missing[name]})
	}

	r := &runner{cfg: &cfg, engines: engines, result: result}
	defer func() { err = errors.Join(err, r.stop()) }()
	if err := r.start(ctx); err != nil {
		return nil, err
	}
	if err := r.runTrack(ctx); err != nil {
		return nil, err
	}

	result.ComputeScore()
	result.Seconds, result.Machine.LoadAfter = time.Since(began).Seconds(), loadAverage()
	return result, nil
}

func (r *runner) start(ctx context.Context) error {
	for i, e := range r.engines {
		if err := e.Start(ctx); err != nil {
			r.engines = r.engines[:i] // stop only the engines that started
			return err
		}
		version, err := e.Version(ctx)
		if err != nil {
			return err
		}
		r.engineReport(e).Version = version
		if e.Name() == workload.Assay && r.result.Revision == "unknown" {
			r.result.Revision, _, _ = strings.Cut(version, " ") // no VCS stamp: use the version set by make build
		}
	}
	return nil
}

func (r *runner) stop() error {
	var all error
	for _, e := range r.engines {
		if err := e.Stop(); err != nil {
			all = errors.Join(all, fmt.Errorf("stop %s: %w", e.Name(), err))
		}
	}
	return all
}

func (r *runner) runTrack(ctx context.Context) error {
	switch r.cfg.Track {
	case sizeTrack:
		return r.runSize(ctx)
	case analystTrack, tunedAnalystTrack:
		return r.runAnalyst(ctx)
	case hospitalsTrack:
		return r.runHospitals(ctx)
	case "load":
		return r.runLoadTrack(ctx)
	}

	files, err := r.generateData(ctx)
	if err != nil {
		return err
	}
	switch r.cfg.Track {
	case "same", "untuned-same":
		return r.runSameFile(ctx, files)
	case "patients":
		return r.runPatients(ctx)
	}
	return r.runOwnLayout(ctx, files)
}
