package contest

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/assaydb/assay/bench/datagen"
	"github.com/assaydb/assay/bench/engine"
	"github.com/assaydb/assay/bench/workload"
)

// These tracks have the platform of sizeTrack, and many more questions.
const analystTrack, tunedAnalystTrack = "analyst", "analyst-tuned"

func (r *runner) runAnalyst(ctx context.Context) error {
	r.result.About = "An analyst reads a protected table that was set up from a sample. The rivals have just the " +
		"rows that the analyst sees, with the same sort key, and compute no pseudonyms."
	labs := datagen.Laboratories{Results: r.cfg.Rows, Seed: r.cfg.Seed}
	for _, e := range r.engines {
		own, ok := e.(*engine.Assay)
		if !ok {
			continue
		}
		if err := r.loadPlatform(ctx, r.newSizedPlatform(own, labs)); err != nil {
			return fmt.Errorf("%s: %w", own.Name(), err)
		}
	}
	year := func(w io.Writer) error { return labs.WriteVisible(w, labs.Year()) }
	if err := r.loadVisibleRows(ctx, labs, year); err != nil {
		return err
	}
	return r.runQueries(ctx)
}

// loadVisibleRows gives each rival the rows that an analyst sees, in one sorted table. They are spared the amendments
// and the opt-outs.
func (r *runner) loadVisibleRows(ctx context.Context, labs datagen.Laboratories, parts ...csvWriter) error {
	var rivals []embeddedEngine
	for _, e := range r.engines {
		if rival, ok := e.(embeddedEngine); ok {
			rivals = append(rivals, rival)
		}
	}
	if len(rivals) == 0 {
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
	if err := writeCSV(files[mapping.Name][0], listsOf(labs)[mapping.Name]); err != nil {
		return err
	}
	for i, write := range parts {
		path := filepath.Join(dir, fmt.Sprintf("results-%d.csv", i))
		files[results.Name] = append(files[results.Name], path)
		if err := writeCSV(path, write); err != nil {
			return err
		}
	}

	for _, rival := range rivals {
		if err = r.load(ctx, rival, []workload.Table{mapping, results}, files); err == nil {
			err = rival.Exec(workload.StandardView(rival.Name()))
		}
		if err != nil {
			return fmt.Errorf("%s: %w", rival.Name(), err)
		}
	}
	return nil
}
