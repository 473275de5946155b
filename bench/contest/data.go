package contest

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/assaydb/assay/bench/datagen"
)

// generateData writes the track's CSVs unless they exist, and returns their paths by table.
func (r *runner) generateData(ctx context.Context) (map[string][]string, error) {
	dir, write, files, err := r.plan()
	if err != nil {
		return nil, err
	}

	// Each file is renamed into place when complete. The marker shows that the whole set is.
	done := filepath.Join(dir, "done")
	if _, err := os.Stat(done); err != nil {
		r.cfg.Logf("generating %d rows in %s", r.cfg.Rows, dir)
		if err := write(ctx, dir, 0, nil); err != nil {
			return nil, err
		}
		if err := os.WriteFile(done, nil, 0o644); err != nil {
			return nil, err
		}
	}
	return files, r.recordCSVSize(files)
}

type writeFunc func(ctx context.Context, dir string, workers int, progress datagen.Progress) error

// plan returns the track's CSV paths and their generator. The directory name encodes every setting that affects the
// contents.
func (r *runner) plan() (dir string, write writeFunc, files map[string][]string, err error) {
	c := r.cfg
	switch c.Track {
	case "wide":
		dir = filepath.Join(c.Work, fmt.Sprintf("events-%d-%d", c.Rows, c.Seed))
		e, err := datagen.NewEvents(c.Rows, c.Seed)
		if err != nil {
			return "", nil, nil, err
		}
		return dir, e.WriteFile, map[string][]string{"events": {filepath.Join(dir, "events.csv")}}, nil
	case "cardinality":
		dir = filepath.Join(c.Work, fmt.Sprintf("samples-%d-%d-%d", c.Rows, c.Keys, c.Seed))
		s, err := datagen.NewSamples(c.Rows, c.Keys, c.Seed)
		if err != nil {
			return "", nil, nil, err
		}
		return dir, s.WriteFile, map[string][]string{"samples": {filepath.Join(dir, "samples.csv")}}, nil
	case "tpch":
		return r.planRetail(datagen.NewTPCH)
	case "ssb":
		return r.planRetail(datagen.NewSSB)
	case "groupby":
		return r.planFlat("groupby", datagen.GroupBy(c.Rows, c.Seed))
	case "join":
		return r.planFlat("join", datagen.Joins(c.Rows, c.Seed))
	case "untuned", "untuned-same":
		return r.planFlat("visits", datagen.Visits(c.Rows, c.Seed))
	case "patients":
		history := datagen.History{Results: c.Rows, Seed: c.Seed}
		return c.historyDir(), history.WriteFiles, c.historyFiles(datagen.Delivery.Path), nil
	case longData:
		return r.planFlat("vitals", datagen.Vitals(c.Rows, c.Seed))
	}
	return r.planLabs()
}

func (r *runner) planFlat(name string, set datagen.Flat) (string, writeFunc, map[string][]string, error) {
	dir := filepath.Join(r.cfg.Work, fmt.Sprintf("%s-%d-%d", name, r.cfg.Rows, r.cfg.Seed))
	return dir, set.WriteFiles, r.filePerTable(dir), nil
}

func (r *runner) filePerTable(dir string) map[string][]string {
	files := map[string][]string{}
	for _, t := range r.cfg.suite().Tables {
		files[t.Name] = []string{filepath.Join(dir, t.Name+".csv")}
	}
	return files
}

func (r *runner) planRetail(
	plan func(scale float64, seed uint64) (*datagen.Retail, error),
) (dir string, write writeFunc, files map[string][]string, err error) {
	c := r.cfg
	set, err := plan(c.Scale, c.Seed)
	if err != nil {
		return "", nil, nil, err
	}

	c.Rows = set.Lines()
	r.result.Data.Rows, r.result.Data.Scale = c.Rows, c.Scale
	dir = filepath.Join(c.Work, fmt.Sprintf("%s-%g-%d", c.Track, c.Scale, c.Seed))
	return dir, set.WriteFiles, r.filePerTable(dir), nil
}

func (r *runner) planLabs() (dir string, write writeFunc, files map[string][]string, err error) {
	c := r.cfg
	set, err := datagen.New(datagen.Spec{Rows: c.Rows, Seed: c.Seed})
	if err != nil {
		return "", nil, nil, err
	}

	kind := "single"
	if c.Split {
		kind = "split"
	}

	dir = filepath.Join(c.Work, fmt.Sprintf("labs-%d-%d-%s", c.Rows, c.Seed, kind))
	files = map[string][]string{
		"hospitals": {filepath.Join(dir, "hospitals.csv")},
		"tests":     {filepath.Join(dir, "tests.csv")},
	}
	if !c.Split {
		files["labs"] = []string{filepath.Join(dir, "labs.csv")}
		return dir, set.WriteSingleFile, files, nil
	}

	for _, cell := range set.Cells() {
		files["labs"] = append(files["labs"], filepath.Join(dir, filepath.FromSlash(cell.Path())))
	}
	return dir, set.WriteFiles, files, nil
}

func (r *runner) recordCSVSize(files map[string][]string) error {
	d := &r.result.Data
	d.Files, d.CSVBytes = 0, 0
	for _, table := range files {
		for _, f := range table {
			info, err := os.Stat(f)
			if err != nil {
				return err
			}
			d.Files++
			d.CSVBytes += info.Size()
		}
	}
	return nil
}
