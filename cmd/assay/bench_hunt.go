package main

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"time"

	"github.com/assaydb/assay/bench/hunt"
	"github.com/assaydb/assay/bench/rival"
	"github.com/spf13/cobra"
)

// huntFlags are those of assay bench hunt.
type huntFlags struct {
	cfg     hunt.Config
	minutes float64
	allWays bool
}

func (a *app) benchHuntCommand() *cobra.Command {
	f := &huntFlags{}
	cmd := &cobra.Command{
		Use: "hunt", Short: "Look for wrong answers: random tables and queries, compared with DuckDB",
		Long: "Generate tables and queries from seeds. Compare Assay's answers with DuckDB's, and with its own under other\n" +
			"threads, nodes, memory and optimisations. Each difference is shrunk and written as a test case.\n" +
			"DuckDB comes from npm. No server is needed.",
		Example: "  assay bench hunt --seed 1 --minutes 10\n  assay bench hunt --seed 4711 --tables 1",
		Args:    cobra.NoArgs,
		RunE:    func(cmd *cobra.Command, _ []string) error { return a.benchHunt(cmd.Context(), f) },
	}
	fl := cmd.Flags()
	fl.Uint64Var(&f.cfg.Seed, "seed", 1, "seed of the first table; the others count on from it")
	fl.Float64Var(&f.minutes, "minutes", 0, "start no new table after so many minutes (default 2 without --tables)")
	fl.IntVar(&f.cfg.Tables, "tables", 0, "stop after so many tables")
	fl.IntVar(&f.cfg.Rows, "rows", 0, "rows of each table (default 10,000 to 3 million, by the seed)")
	fl.IntVar(&f.cfg.Queries, "queries", 0, "queries per table (default 30 to 115, by its size)")
	fl.IntVar(&f.cfg.Jobs, "jobs", min(runtime.GOMAXPROCS(0), 4), "tables to work on at once")
	fl.DurationVar(&f.cfg.Shrink, "shrink", 2*time.Minute, "time limit for shrinking one difference")
	fl.StringVar(&f.cfg.Out, "out", ".hunt", "folder for the test cases")
	fl.StringVar(&f.cfg.Work, "work", "", "existing folder for scratch files (default the system's)")
	fl.BoolVar(&f.cfg.Verbose, "explain", false, "print each query whose comparison was left out or repeated")
	fl.BoolVar(&f.allWays, "all-ways", false, "fail unless every special way of the engine was reached")
	return cmd
}

func (a *app) benchHunt(ctx context.Context, f *huntFlags) (err error) {
	switch cfg := &f.cfg; {
	case f.minutes < 0 || cfg.Tables < 0 || cfg.Queries < 0 || cfg.Jobs < 0:
		return usageError{errors.New("--minutes, --tables, --queries and --jobs cannot be negative")}
	case cfg.Rows != 0 && (cfg.Rows < hunt.MinRows || cfg.Rows > hunt.MaxRows):
		return usageError{fmt.Errorf("--rows %d is not between %d and %d", cfg.Rows, hunt.MinRows, hunt.MaxRows)}
	case f.minutes == 0 && cfg.Tables == 0:
		f.minutes = 2
	}
	say := a.benchSay("bench hunt")
	f.cfg.Duration, f.cfg.Say = time.Duration(f.minutes*float64(time.Minute)), func(line string) { say("%s", line) }
	if f.cfg.Modules, err = rival.Find(ctx, f.cfg.Say, "bench/rival"); err != nil {
		return err
	}

	report, err := hunt.Run(ctx, f.cfg)
	if report.Queries > 0 {
		fmt.Fprint(a.out, report)
	}
	switch {
	case err != nil:
		return err
	case len(report.Differences) > 0:
		return fmt.Errorf("answers differ: the cases are in %s", f.cfg.Out)
	case f.allWays && len(report.Unreached()) > 0:
		return errors.New("some ways were not reached: hunt longer, or delete those that nothing can reach")
	}
	return nil
}
