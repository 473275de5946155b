package main

import (
	"context"
	"fmt"
	"time"

	"github.com/assaydb/assay/bench/datagen"
	"github.com/assaydb/assay/storage/bytesize"
	"github.com/spf13/cobra"
)

func (a *app) benchCommand() *cobra.Command {
	return group("bench", "Make benchmark data, measure a cluster, a plan for one, or other engines beside",
		a.benchGenCommand(), a.benchLoadCommand(), a.benchRunCommand(), a.benchCompareCommand(), a.benchRivalsCommand(), a.benchCatalogCommand(), a.benchScaleCommand(),
		a.benchHuntCommand())
}

// genFlags are those of assay bench gen.
type genFlags struct {
	spec    datagen.Spec
	kind    string
	keys    int64
	out     string
	single  bool
	workers int
}

func (a *app) benchGenCommand() *cobra.Command {
	f := &genFlags{}
	cmd := &cobra.Command{
		Use: "gen --rows N --out DIR", Short: "Make benchmark data: lab results by hospital and month, or tables that are wide or full of keys",
		Long: "Make the LabBench data as CSV, one file per hospital and month (DIR/H0042/2025-01.csv) or one for all (DIR/labs.csv),\n" +
			"with the dimension tables hospitals.csv and tests.csv beside. The same rows and seed give the same bytes everywhere.\n" +
			"--table events makes events of 60 columns (DIR/events.csv), --table samples rows with nearly unique keys (DIR/samples.csv).",
		Example: "  assay bench gen --rows 24000000 --seed 1 --out labbench\n  assay bench gen --rows 100000 --hospitals 3 --months 4 --out small",
		Args:    cobra.NoArgs,
		RunE:    func(cmd *cobra.Command, _ []string) error { return a.benchGen(cmd.Context(), f) },
	}
	fl := cmd.Flags()
	specFlags(fl, &f.spec, 24_000_000)
	fl.StringVar(&f.kind, "table", "labs", "labs, events or samples")
	fl.Int64Var(&f.keys, "keys", 0, "distinct keys of samples (default two thirds of the rows)")
	fl.StringVar(&f.out, "out", "", "folder to write to (required)")
	fl.BoolVar(&f.single, "single", false, "write one file, labs.csv")
	fl.IntVar(&f.workers, "workers", 0, "how many to work at once (default one per CPU)")
	cmd.MarkFlagRequired("out") //nolint:errcheck // the flag exists
	return cmd
}

// rowBytes is about the size of a row, for the progress bar.
const rowBytes = 170

func (a *app) benchGen(ctx context.Context, f *genFlags) error {
	write, err := f.writer()
	if err != nil {
		return usageError{err}
	}
	p, start := a.newProgress("bench gen", f.spec.Rows*rowBytes), time.Now()
	err = write(ctx, f.out, f.workers, func(_, bytes int64) { p.add(bytes) })
	p.end()
	if err != nil {
		return err
	}
	took := time.Since(start)
	fmt.Fprintf(a.err, "%s: %s in %s, %s/s\n", f.spec, bytesize.Format(p.done.Load()), took.Round(time.Millisecond),
		bytesize.Format(int64(float64(p.done.Load())/took.Seconds())))
	return nil
}

// writer is what writes the files of the table that was asked for.
func (f *genFlags) writer() (func(ctx context.Context, dir string, workers int, told datagen.Progress) error, error) {
	switch f.kind {
	case "labs":
		set, err := datagen.New(f.spec)
		if err != nil || f.single {
			return set.WriteSingleFile, err
		}
		return set.WriteFiles, nil
	case "events":
		set, err := datagen.NewEvents(f.spec.Rows, f.spec.Seed)
		return set.WriteFile, err
	case "samples":
		if f.keys == 0 {
			f.keys = f.spec.Rows * 2 / 3
		}
		set, err := datagen.NewSamples(f.spec.Rows, f.keys, f.spec.Seed)
		return set.WriteFile, err
	}
	return nil, fmt.Errorf("--table %s is not labs, events or samples", f.kind)
}
