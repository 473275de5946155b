package benchcmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/assaydb/assay/bench/contest"
	"github.com/assaydb/assay/bench/report"
	"github.com/assaydb/assay/bench/rival"
	"github.com/assaydb/assay/bench/workload"
	"github.com/assaydb/assay/cmd/assay/internal/cli"
)

type rivalFlags struct {
	cfg    contest.Config
	tracks []string
	output string
	out    string
	page   string
}

func (bc benchCmd) rivalsCommand() *cobra.Command {
	f := &rivalFlags{}
	cmd := &cobra.Command{
		Use:   "rivals",
		Short: "Benchmark Assay against DuckDB and ClickHouse",
		Long: `Benchmark Assay against DuckDB and ClickHouse on this machine. The engines take turns, with the same
data, queries and thread count. Results are compared value by value before any timing counts.

Pinned versions of the other engines are installed from npm if missing (about 615 MB in the user
cache directory, or in $ASSAY_RIVALS). Without npm, only Assay runs.

Tracks:
  same         all engines read the same Parquet files, written by DuckDB with its defaults
               (LabBench, Q01 to Q24)
  own          each engine loads the same CSV into its own format; also reports load time and size
  wide         like own, with 28 queries over 60-column events (W01 to W28)
  cardinality  like own, with 12 queries over nearly unique keys, 10 million by default (H01 to H12)
  tpch         like own, with the 22 TPC-H queries (T01 to T22)
  ssb          like own, with the 13 Star Schema Benchmark queries (S11 to S43)
  groupby      like own, with db-benchmark's 10 group-by queries (G01 to G10)
  join         like own, with db-benchmark's 5 joins (J01 to J05)
  untuned      like own, with 15 ordinary queries over a table without a sort key (U01 to U15)
  untuned-same like same, with that table and those queries
  patients     a study's member reads protected results, stays and drugs: the cookbook (C01 to C06),
               cohorts (K01 to K03), a dashboard (D01 to D06) and histories (P01 to P10); then 32
               readers of that dashboard, alone and beside a month's loads
  patients-size
               any number of results, streamed into a table that is set up from a sample. An analyst
               opens dashboards, searches and counts a cohort, and again after a delivery and an
               opt-out; also with a tenth of the rows, to show the growth
  analyst      an analyst asks 50 questions that have guided no tuning (G01 to G50) of such a table
               with a year of four hospitals
  analyst-tuned
               the same with 100 questions that have (E01 to F50)
  hospitals    2,000 hospitals, most of them small, deliver into that table. An analyst asks 21
               ordinary questions (A01 to A21) during the last month's loads and after them, and a
               file is compared with ClickHouse's synced INSERT. 32 analysts open the pages of
               different tests. Also reports the CPU time of deliveries early and late and of an
               idle node, and memory and disk; takes 20 to 30 minutes
  load         time until a write is durable, verified and queryable. L01 to L06 load one CSV (LabBench,
               wide, untuned and long data). L07 to L17 load a hospital's month in each format and by
               each way in, and C01 to C11 change, copy and compact it. Those go to the recommended
               table; L07p is L07 for a plain table, L07s for a month of 10,000 rows, and L07ps both

A ratio is the fastest rival's best hot time divided by Assay's. Times below 3 ms count as equal,
and ratios are capped at 10 in means.`,
		Example: `  assay bench rivals --rows 2000000
  assay bench rivals --track own --queries Q05,Q06 --runs 9 -o json --out results`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return bc.rivals(cmd.Context(), f) },
	}

	fl := cmd.Flags()
	fl.StringSliceVar(&f.tracks, "track", []string{"same", "own"},
		"tracks to run: "+strings.Join(contest.Tracks(), " ")+", or all")
	fl.Int64Var(&f.cfg.Rows, "rows", 0,
		"rows of data (default 2 million; wide 1, untuned and patients 8, groupby and join 10, cardinality 15;"+
			" patients-size 30, analyst 4, hospitals 12; tpch and ssb by scale)")
	fl.Float64Var(&f.cfg.Scale, "scale", 0, "scale factor for tpch and ssb; 1 is 6 million order lines (default 1)")
	fl.Int64Var(&f.cfg.Keys, "keys", 0, "distinct keys in the cardinality track (default two thirds of the rows)")
	shape := &f.cfg.Hospitals
	fl.IntVar(&shape.Count, "hospitals", 0,
		"hospitals that share the rows in the hospitals track (default one for each 6,000 rows)")
	fl.IntVar(&shape.Months, "months", 3, "months over which the hospitals track spreads its rows")
	fl.BoolVar(&shape.EqualSizes, "equal-sizes", false,
		"give all hospitals of the hospitals track the same size (default Zipf's law)")
	fl.StringSliceVar(&shape.Skip, "skip", nil,
		"steps of the hospitals track to leave out: "+strings.Join(contest.HospitalSteps(), ", "))
	fl.IntVar(&shape.Analysts, "analysts", 32, "analysts in the hospitals track")
	fl.DurationVar(&shape.Idle, "idle", 65*time.Second,
		"time for which the hospitals track watches an idle node; should exceed the node's compact-every")
	fl.Uint64Var(&f.cfg.Seed, "seed", 1, "random seed")
	fl.IntVar(&f.cfg.Runs, "runs", 5, "hot runs of each query on each engine, after one warm-up")
	fl.IntVar(&f.cfg.Threads, "threads", 0, "threads per engine (default one per CPU)")
	fl.StringSliceVar(&f.cfg.Queries, "queries", nil, "queries to run, such as Q01,Q06 (default all)")
	fl.StringSliceVar(&f.cfg.Engines, "engines", contest.Engines(), "engines to run")
	fl.StringSliceVar(&f.cfg.Without, "without", nil, "also time Assay without each of these optimizations")
	fl.BoolVar(&f.cfg.Cold, "cold", false, "also run each query on a restarted engine with an empty page cache")
	fl.BoolVar(&f.cfg.Split, "split", false, "use one CSV per hospital and month instead of a single file")
	fl.StringVar(&f.cfg.Work, "work", "", "scratch directory to keep; its CSVs are reused (default a temporary one)")
	fl.StringVar(&f.cfg.Binary, "binary", "", "assay binary to measure (default this one)")
	fl.StringVar(&f.out, "out", "", "directory to write TRACK.json and TRACK.svg to")
	fl.StringVar(&f.page,
		"page", "", "Markdown file to update between <!-- bench: TRACK --> and <!-- end: TRACK -->; needs --out")
	fl.StringSliceVar(&f.cfg.Flags, "serve-flags", nil,
		"extra flags for assay serve, such as --serve-flags=--memory=2GiB")
	cli.FormatFlag(cmd, &f.output)
	return cmd
}

func (bc benchCmd) rivals(ctx context.Context, f *rivalFlags) error {
	cfg := &f.cfg
	if err := cli.CheckFormat(f.output); err != nil {
		return err
	}

	if err := checkPage(f.page); err != nil {
		return err
	}
	if f.page != "" && f.out == "" {
		return cli.Usagef("--page needs --out, because the page links to the plot")
	}

	cfg.Logf = bc.logger("bench rivals")
	if slices.Contains(f.tracks, "all") {
		f.tracks = contest.Tracks()
	}

	for _, t := range f.tracks {
		cfg.Track = t
		if err := cfg.Check(); err != nil {
			return cli.Usage(err)
		}
	}

	cleanup, err := applyDefaults(&cfg.Work, &cfg.Binary, &cfg.Threads)
	if err != nil {
		return err
	}
	defer cleanup()

	if slices.ContainsFunc(cfg.Engines, func(name string) bool { return name != workload.Assay }) {
		if err := bc.findRivals(ctx, cfg); err != nil {
			return err
		}
	}
	return bc.runTracks(ctx, f)
}

// findRivals records where the other engines are installed, or why they are unavailable.
func (bc benchCmd) findRivals(ctx context.Context, cfg *contest.Config) error {
	dir, err := rival.Find(ctx, func(s string) { cfg.Logf("%s", s) }, filepath.Join("bench", "rival"))
	if errors.Is(err, rival.ErrNoNode) {
		cfg.NoRivals = err.Error()
		cfg.Logf("%v: Assay runs alone", err)
		return nil
	}
	cfg.Modules = dir
	return err
}

// runTracks runs the tracks in order. Mismatched results are reported at the end, after all output is written.
func (bc benchCmd) runTracks(ctx context.Context, f *rivalFlags) error {
	var differ []string
	for _, track := range f.tracks {
		cfg := f.cfg
		cfg.Track = track
		r, err := contest.Run(ctx, cfg)
		if err != nil {
			return fmt.Errorf("track %s: %w", track, err)
		}

		if err := bc.writeTrack(f, r); err != nil {
			return err
		}
		if err := r.ActivityFailures(); err != nil {
			return fmt.Errorf("track %s: %w", track, err)
		}

		compared := r.Queries
		if r.Platform != nil {
			compared = slices.Concat(compared, r.Platform.DuringLoads)
		}
		for _, q := range compared {
			if q.State == report.StateDiffers {
				differ = append(differ, track+" "+q.Name)
			}
		}
	}

	if len(differ) > 0 {
		return fmt.Errorf("results differ: %s", strings.Join(differ, ", "))
	}
	return nil
}

// writeTrack prints a result and writes the files selected by --out and --page.
func (bc benchCmd) writeTrack(f *rivalFlags, r *report.Result) error {
	if f.out != "" {
		if err := bc.writeTrackFiles(f, r); err != nil {
			return err
		}
	}
	if f.output == "json" {
		return r.Write(bc.term.Out)
	}
	return r.Table(bc.term.Out)
}

func (bc benchCmd) writeTrackFiles(f *rivalFlags, r *report.Result) error {
	name, plot := filepath.Join(f.out, r.Track+".json"), filepath.Join(f.out, r.Track+".svg")
	if err := writeFile(name, r.Write); err != nil {
		return err
	}

	f.cfg.Logf("result written to %s", name)
	if r.Score == nil {
		f.cfg.Logf("no plot: nothing was compared")
		return nil
	}

	if err := writeFile(plot, r.Plot); err != nil {
		return err
	}
	if f.page == "" {
		return nil
	}

	rel, err := filepath.Rel(filepath.Dir(f.page), plot)
	if err != nil {
		return fmt.Errorf("resolve the plot's relative path: %w", err)
	}

	old, err := os.ReadFile(f.page)
	if err != nil {
		return fmt.Errorf("read the page: %w", err)
	}

	page, err := r.Into(old, filepath.ToSlash(rel))
	if err != nil {
		return fmt.Errorf("%s: %w", f.page, err)
	}
	f.cfg.Logf("table and plot written to %s", f.page)
	return os.WriteFile(f.page, page, 0o644)
}
