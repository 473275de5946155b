package benchcmd

import (
	"context"
	"path/filepath"

	"github.com/assaydb/assay/bench/scale"
	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/spf13/cobra"
)

type catalogFlags struct {
	cfg    scale.Config
	output string
	out    string
}

func (bc benchCmd) catalogCommand() *cobra.Command {
	f := &catalogFlags{}
	cmd := &cobra.Command{
		Use:   "catalog",
		Short: "Measure startup and planning time with a large catalog",
		Long: `Build a large catalog with the same commands that loads use, but without data files. Then measure
the startup time and memory use of 'assay serve', and the planning time of statements over HTTP.`,
		Example: `  assay bench catalog --segments 100000
  assay bench catalog --segments 2000000 --per-delivery 100 -o json`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return bc.catalog(cmd.Context(), f) },
	}

	fl := cmd.Flags()
	fl.IntVar(&f.cfg.Shape.Segments, "segments", 100_000, "live segments")
	fl.IntVar(&f.cfg.Shape.PerDelivery, "per-delivery", 24, "segments per delivery")
	fl.IntVar(&f.cfg.Runs, "runs", 5, "repetitions of each measurement")
	fl.IntVar(&f.cfg.Threads, "threads", 0, "server threads (default one per CPU)")
	fl.StringVar(&f.cfg.Work, "work", "", "scratch directory to keep (default a temporary one)")
	fl.StringVar(&f.cfg.Binary, "binary", "", "assay binary to measure (default this one)")
	fl.StringVar(&f.out, "out", "", "directory to write catalog.json to")
	cli.FormatFlag(cmd, &f.output)
	return cmd
}

func (bc benchCmd) catalog(ctx context.Context, f *catalogFlags) error {
	if err := cli.CheckFormat(f.output); err != nil {
		return err
	}
	if f.cfg.Runs < 1 {
		return cli.Usagef("--runs %d: at least one is needed", f.cfg.Runs)
	}

	f.cfg.Say = bc.logger("bench catalog")
	cleanup, err := applyDefaults(&f.cfg.Work, &f.cfg.Binary, &f.cfg.Threads)
	if err != nil {
		return err
	}
	defer cleanup()

	r, err := scale.Run(ctx, f.cfg)
	if err != nil {
		return err
	}
	if f.out != "" {
		if err := writeFile(filepath.Join(f.out, "catalog.json"), r.Write); err != nil {
			return err
		}
	}
	if f.output == "json" {
		return r.Write(bc.term.Out)
	}
	return r.Table(bc.term.Out)
}
