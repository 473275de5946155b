package benchcmd

import (
	"context"
	"fmt"
	"time"

	"github.com/assaydb/assay/bench/datagen"
	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/storage/bytesize"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

type genFlags struct {
	spec    datagen.Spec
	kind    string
	keys    int64
	out     string
	single  bool
	workers int
}

func (bc benchCmd) genCommand() *cobra.Command {
	f := &genFlags{}
	cmd := &cobra.Command{
		Use:   "gen --rows N --out DIR",
		Short: "Generate benchmark data: lab results, wide rows or high-cardinality keys",
		Long: `Generate LabBench data as CSV: one file per hospital and month (DIR/H0042/2025-01.csv) or a single
file (DIR/labs.csv), plus the dimension tables hospitals.csv and tests.csv. The same row count and
seed produce identical files on any machine.

--table events generates 60-column events (DIR/events.csv). --table samples generates rows with
nearly unique keys (DIR/samples.csv).`,
		Example: `  assay bench gen --rows 24000000 --seed 1 --out labbench
  assay bench gen --rows 100000 --hospitals 3 --months 4 --out small`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return bc.gen(cmd.Context(), f) },
	}

	fl := cmd.Flags()
	specFlags(fl, &f.spec, 24_000_000)
	fl.StringVar(&f.kind, "table", "labs", "labs, events or samples")
	fl.Int64Var(&f.keys, "keys", 0, "distinct keys in samples (default two thirds of the rows)")
	fl.StringVar(&f.out, "out", "", "output directory (required)")
	fl.BoolVar(&f.single, "single", false, "write one file, labs.csv")
	fl.IntVar(&f.workers, "workers", 0, "number of parallel workers (default one per CPU)")
	cmd.MarkFlagRequired("out") //nolint:errcheck // the flag exists
	return cmd
}

// rowBytes is the approximate size of a row, for the progress bar.
const rowBytes = 170

func (bc benchCmd) gen(ctx context.Context, f *genFlags) error {
	write, err := f.writer()
	if err != nil {
		return cli.Usage(err)
	}

	p, start := bc.term.NewProgress("bench gen", f.spec.Rows*rowBytes), time.Now()
	err = write(ctx, f.out, f.workers, func(_, bytes int64) { p.Add(bytes) })
	p.End()
	if err != nil {
		return err
	}

	took := time.Since(start)
	fmt.Fprintf(bc.term.Err, "%s: %s in %s, %s/s\n", f.spec, bytesize.Format(p.Done()), took.Round(time.Millisecond),
		bytesize.Format(int64(float64(p.Done())/took.Seconds())))
	return nil
}

// generator writes the files of one data set to dir.
type generator func(ctx context.Context, dir string, workers int, progress datagen.Progress) error

// writer returns the generator for the selected table.
func (f *genFlags) writer() (generator, error) {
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

// specFlags registers the flags that describe a LabBench data set.
func specFlags(fl *pflag.FlagSet, s *datagen.Spec, rows int64) {
	fl.Int64Var(&s.Rows, "rows", rows, "total number of rows")
	fl.Uint64Var(&s.Seed, "seed", 1, "random seed")
	fl.IntVar(&s.Hospitals, "hospitals", datagen.LabHospitals, "number of hospitals")
	fl.IntVar(&s.Months, "months", datagen.LabMonths, "number of months, starting at 2025-01")
	fl.Float64Var(&s.Skew, "skew", 2,
		"hospital size skew: the first n of N get (n/N)^(1/skew) of the rows; 1 is uniform")
}
