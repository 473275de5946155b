package contest

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/assaydb/assay/bench/datagen"
	"github.com/assaydb/assay/bench/engine"
	"github.com/assaydb/assay/bench/workload"
)

func (c *Config) historyDir() string {
	return filepath.Join(c.Work, fmt.Sprintf("history-%d-%d", c.Rows, c.Seed))
}

// historyFiles returns the year's files of each table, in one of the forms of datagen.Delivery.
func (c *Config) historyFiles(path func(d datagen.Delivery, dir, table string) string) map[string][]string {
	files := map[string][]string{}
	for _, t := range c.suite().Tables {
		for _, d := range datagen.Deliveries(0, datagen.HistoryMonths) {
			files[t.Name] = append(files[t.Name], path(d, c.historyDir(), t.Name))
		}
	}
	return files
}

// runPatients runs the track in which Assay is set up as a platform is.
func (r *runner) runPatients(ctx context.Context) (err error) {
	r.result.About = "A study's member reads protected tables and a standard view. The rivals read the same rows " +
		"through views, without pseudonyms."
	var own *platform
	for _, e := range r.engines {
		switch e := e.(type) {
		case *engine.Assay:
			own = &platform{Assay: e, dir: r.cfg.historyDir(), tables: r.cfg.suite().Tables}
			if err = r.recordLoad(ctx, e, own.tables, func() error { return own.loadYear(ctx) }); err == nil {
				err = own.joinStudy(ctx)
			}
		case embeddedEngine:
			err = r.loadStudyViews(ctx, e)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", e.Name(), err)
		}
	}
	if err := r.runQueries(ctx); err != nil || own == nil {
		return err
	}
	return r.measureReaders(ctx, own)
}

type embeddedEngine interface {
	engine.Engine
	Exec(sql string) error
}

func (r *runner) loadStudyViews(ctx context.Context, e embeddedEngine) error {
	tables, files := workload.PatientLists(), r.cfg.historyFiles(datagen.Delivery.KeyedPath)
	for _, list := range tables {
		files[list.Name] = []string{filepath.Join(r.cfg.historyDir(), list.Name+".csv")}
	}
	for _, t := range r.cfg.suite().Tables {
		tables = append(tables, t.Keyed())
		files[t.Keyed().Name] = files[t.Name]
	}
	if err := r.load(ctx, e, tables, files); err != nil {
		return err
	}
	for _, statement := range workload.StudyViews(e.Name()) {
		if err := e.Exec(statement); err != nil {
			return err
		}
	}
	return nil
}
