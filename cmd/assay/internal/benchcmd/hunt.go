package benchcmd

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"time"

	"github.com/assaydb/assay/bench/hunt"
	"github.com/assaydb/assay/bench/rival"
	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/spf13/cobra"
)

type huntFlags struct {
	cfg     hunt.Config
	minutes float64
	allWays bool
}

func (bc benchCmd) huntCommand() *cobra.Command {
	f := &huntFlags{}
	cmd := &cobra.Command{
		Use:   "hunt",
		Short: "Find wrong results by comparing random queries with DuckDB",
		Long: `Generate tables and queries from seeds. Compare Assay's results with DuckDB's, and with its own
under different thread counts, node counts, memory limits and optimizations. Each difference is
minimized and saved as a test case. DuckDB is installed from npm. No server is needed.`,
		Example: `  assay bench hunt --seed 1 --minutes 10
  assay bench hunt --seed 4711 --tables 1`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return bc.hunt(cmd.Context(), f) },
	}

	fl := cmd.Flags()
	fl.Uint64Var(&f.cfg.Seed, "seed", 1, "seed of the first table; incremented for each further table")
	fl.Float64Var(&f.minutes, "minutes", 0, "stop starting tables after this many minutes (default 2 without --tables)")
	fl.IntVar(&f.cfg.Tables, "tables", 0, "stop after this many tables")
	fl.IntVar(&f.cfg.Rows, "rows", 0, "rows per table (default 10,000 to 3 million, depending on the seed)")
	fl.IntVar(&f.cfg.Queries, "queries", 0, "queries per table (default 30 to 115, depending on its size)")
	fl.IntVar(&f.cfg.Jobs, "jobs", min(runtime.GOMAXPROCS(0), 4), "tables to test in parallel")
	fl.DurationVar(&f.cfg.Shrink, "shrink", 2*time.Minute, "time limit for shrinking one difference")
	fl.StringVar(&f.cfg.Out, "out", ".hunt", "directory for the test cases")
	fl.StringVar(&f.cfg.Work, "work", "", "existing directory for scratch files (default $TMPDIR)")
	fl.BoolVar(&f.cfg.Verbose, "explain", false, "print each query whose comparison was skipped or repeated")
	fl.BoolVar(&f.allWays, "all-ways", false, "fail unless every fast path in the engine was exercised")
	return cmd
}

func (bc benchCmd) hunt(ctx context.Context, f *huntFlags) (err error) {
	switch cfg := &f.cfg; {
	case f.minutes < 0 || cfg.Tables < 0 || cfg.Queries < 0 || cfg.Jobs < 0:
		return cli.Usagef("--minutes, --tables, --queries and --jobs cannot be negative")
	case cfg.Rows != 0 && (cfg.Rows < hunt.MinRows || cfg.Rows > hunt.MaxRows):
		return cli.Usagef("--rows %d is not between %d and %d", cfg.Rows, hunt.MinRows, hunt.MaxRows)
	case f.minutes == 0 && cfg.Tables == 0:
		f.minutes = 2
	}
	say := bc.logger("bench hunt")
	f.cfg.Duration, f.cfg.Say = time.Duration(f.minutes*float64(time.Minute)), func(line string) { say("%s", line) }
	if f.cfg.Modules, err = rival.Find(ctx, f.cfg.Say, "bench/rival"); err != nil {
		return err
	}

	report, err := hunt.Run(ctx, f.cfg)
	if report.Queries > 0 {
		fmt.Fprint(bc.term.Out, report)
	}
	switch {
	case err != nil:
		return err
	case len(report.Differences) > 0:
		return fmt.Errorf("results differ; the test cases are in %s", f.cfg.Out)
	case f.allWays && len(report.Unreached()) > 0:
		return errors.New("some fast paths were not exercised; run longer, or delete unreachable ones")
	}
	return nil
}
